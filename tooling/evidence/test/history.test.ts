import { appendFileSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { CopycatError, type Outcome } from '@copycat/all'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { historyOf, never, readCalls } from '../src/history.ts'
import { type Input, Journal } from '../src/journal.ts'

const put: Input = { Key: 'k', Op: 'put', Args: [1] }
const get: Input = { Key: 'k', Op: 'get', Args: [] }

let folder: string
const journal = (name: string): Journal => new Journal(path.join(folder, name), 0n)
const failing = (outcome: Outcome) => () => Promise.reject(new CopycatError('COPYCAT_TIMEOUT', 'too late', { outcome }))

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'copycat-journals-'))
})
afterEach(() => rmSync(folder, { recursive: true }))

it('a history has the calls of all processes in the order of their beginning, with times around each call', async () => {
  let during = 0

  await journal('b').record('map', put, () => {
    during = Number(process.hrtime.bigint())
    return []
  })
  await journal('a').record('map', get, () => [1])
  await journal('c').record('lock', { Key: 'lock', Op: 'acquire', Args: [] }, () => [7])
  const history = historyOf(readCalls(folder), 'map')

  expect(history).toMatchObject([
    { ClientId: 0, Input: put, Output: { Values: [] } },
    { ClientId: 0, Input: get, Output: { Values: [1] } },
  ])
  expect(history[0]!.Call).toBeLessThanOrEqual(during)
  expect(history[0]!.Return).toBeGreaterThanOrEqual(during)
})

it('a write without an answer stays open for ever, also if its process was killed in the middle of a line', async () => {
  await journal('a').record('map', put, failing('unknown'))
  void journal('b').record('map', put, () => new Promise(() => {}))
  appendFileSync(path.join(folder, 'b'), '{"id":1,"ti')

  expect(historyOf(readCalls(folder), 'map')).toMatchObject([
    { ClientId: 0, Output: { Unknown: true }, Return: never },
    { ClientId: 1, Output: { Unknown: true }, Return: never },
  ])
})

it('a write that was not applied is left out, and so is a read without an answer', async () => {
  await journal('a').record('map', put, failing('not-applied'))
  await journal('b').record('map', get, failing('unknown'))

  expect(readCalls(folder)).toHaveLength(2)
  expect(historyOf(readCalls(folder), 'map')).toEqual([])
})

it('an error that is not one of Copycat is passed on', async () => {
  await expect(journal('a').record('map', put, () => Promise.reject(new TypeError('a bug')))).rejects.toThrow('a bug')
})
