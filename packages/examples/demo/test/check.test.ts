import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { checkIndex } from '../launcher/check.ts'

const folder = mkdtempSync(path.join(tmpdir(), 'copycat-check-'))
afterAll(() => rmSync(folder, { recursive: true }))

const file = path.join(folder, 'abc.txt')
writeFileSync(file, 'abc')

const rightHashes = new Map([[file, 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad']])
const wrongHashes = new Map([[file, 'another hash']])
const noHashes = new Map<string, string>()

const beforeWriting = 0
const afterWriting = Infinity

describe("The demo's check", () => {
  it('accepts an index that has and counts each file once', async () => {
    const verdict = await checkIndex({ hashes: rightHashes, count: 1 }, [file], afterWriting)

    expect(verdict).toEqual({ isCorrect: true, lost: [], countedTwice: 0, notCounted: 0 })
  })

  it.each([
    { fault: 'a skipped file', hashes: noHashes, count: 0, found: { lost: [file] } },
    { fault: 'a wrong hash', hashes: wrongHashes, count: 1, found: { lost: [file] } },
    { fault: 'a file that was counted twice', hashes: rightHashes, count: 2, found: { countedTwice: 1 } },
    { fault: 'a file that was not counted', hashes: rightHashes, count: 0, found: { notCounted: 1 } },
  ])('finds $fault', async ({ hashes, count, found }) => {
    const verdict = await checkIndex({ hashes, count }, [file], afterWriting)

    expect(verdict).toMatchObject({ isCorrect: false, ...found })
  })

  it('rejects a count that was wrong during the run, even if it is right in the end', async () => {
    const verdict = await checkIndex({ hashes: rightHashes, count: 1, partialWrites: 1 }, [file], afterWriting)

    expect(verdict.isCorrect).toBe(false)
  })

  it('accepts another hash for a file that was modified during the run', async () => {
    const verdict = await checkIndex({ hashes: wrongHashes, count: 1 }, [file], beforeWriting)

    expect(verdict.isCorrect).toBe(true)
  })

  it('does not count an unreadable file as lost', async () => {
    const verdict = await checkIndex({ hashes: noHashes, count: 0 }, [path.join(folder, 'deleted')], afterWriting)

    expect(verdict.isCorrect).toBe(true)
  })
})
