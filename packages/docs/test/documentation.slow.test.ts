import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { namedPrograms } from '../src/named-programs.ts'
import { publishedFolders } from '../src/site/pages.ts'
import { runSnippet, typeCheck, writeSnippets } from '../src/snippets.ts'

const root = path.resolve(import.meta.dirname, '../../..')
const folders = publishedFolders(root).map((name) => `packages/${name}`)
const pages = ['README.md', 'SECURITY.md', ...folders.sort().map((folder) => path.join(folder, 'README.md'))]

const map = JSON.parse(readFileSync(path.join(root, 'tooling/tidy/map.json'), 'utf8')) as Record<string, { status?: string }>
const isOfBuildingBlock = (page: string): boolean => map[path.basename(path.dirname(page))]?.status === 'building block'

const programsOf = (page: string): Map<string, string> => namedPrograms(readFileSync(path.join(root, page), 'utf8'))

describe('documentation', () => {
  const scratch = mkdtempSync(path.join(import.meta.dirname, '..', '.readme-'))
  const snippets = new Map<string, string[]>()
  let messages = new Map<string, string[]>()

  beforeAll(() => {
    for (const page of pages.filter((file) => existsSync(path.join(root, file)))) {
      const directory = path.join(scratch, page)
      snippets.set(page, writeSnippets(directory, readFileSync(path.join(root, page), 'utf8')))
    }
    messages = typeCheck(root, [...snippets.values()].flat())
  })

  afterAll(() => rmSync(scratch, { recursive: true, force: true }))

  // tooling/chaos runs these programs, each in three processes.
  it.each(['README.md', 'packages/docs/manual/introduction/tutorial.md'])('the programs of %s are TypeScript too', (page) => {
    const files = [...programsOf(page)].map(([name, program]) => {
      const file = path.join(scratch, name.replace('.mjs', '.mts'))
      writeFileSync(file, program)
      return file
    })

    expect(files.length).toBeGreaterThan(0)
    expect(typeCheck(root, files)).toEqual(new Map())
  })

  it('README.md stays short, and so does its first program', () => {
    const linesOf = (text: string): number => text.trimEnd().split('\n').length

    expect(linesOf(readFileSync(path.join(root, 'README.md'), 'utf8'))).toBeLessThanOrEqual(160)
    expect(linesOf(programsOf('README.md').get('mails.mjs')!)).toBeLessThanOrEqual(7)
  })

  it.each(pages.filter((page) => !isOfBuildingBlock(page)))('%s has an example', (page) => {
    expect(snippets.get(page)?.length).toBeGreaterThan(0)
  })

  it.concurrent.each(pages)('each snippet of %s passes the type check and runs to its end', async (page) => {
    const files = snippets.get(page) ?? []
    for (const file of files) {
      expect(messages.get(file) ?? []).toEqual([])

      const { exitCode, output } = await runSnippet(root, file, 60_000)
      expect(exitCode, output).toBe(0)
    }
  })
})
