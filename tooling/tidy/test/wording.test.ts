import { describe, expect, it } from 'vitest'
import { checkFileNames, checkShellComments, checkWording } from '../src/wording.ts'
import { plantedWorkspace } from './planted.ts'

const findings = (text: string): number => checkWording(plantedWorkspace([], [{ path: 'a.md', text }])).length

describe('checkWording', () => {
  // Put together here, so that the check does not find them in this file.
  it.each([
    ['TO', 'DO: later'],
    ['// FIX', 'ME'],
    ['see /wo', 'rk/main/a.ts'],
    ['(/ho', 'me/me)'],
    ['https://registry.', 'npmjs.org/a'],
    ['https://arti', 'factory/a'],
    ['npm install --global @copy', 'cat/cli'],
    ['npx @copy', 'cat/cli status'],
  ])('finds %s%s', (first, second) => {
    expect(findings(`before\n${first}${second}\n`)).toBe(1)
  })

  it.each(['todo', 'a/home/run', 'TODOS', 'the registry', 'npx copycat status', 'npm install bullmq'])('accepts %s', (text) => {
    expect(findings(text)).toBe(0)
  })
})

describe('checkShellComments', () => {
  const places = (text: string): string[] =>
    checkShellComments(plantedWorkspace([], [{ path: 'a.md', text }])).map(({ place }) => place)

  it.each([
    '```sh\nnpm test    # once\n```',
    '```sh\n# Docker Compose\n```',
    "```bash\necho 'a' # it's 'b'\n```",
    '   ```sh\n   npm test #once\n   ```',
  ])('finds the comment in %j', (text) => {
    expect(places(text)).toEqual(['a.md:2'])
  })

  it.each([
    '```sh\nnpm test\n```\n\n# A heading',
    '```sh\necho "a # b" \'c # d\' $# page#part\n```',
    '```dotenv\n# On a volume\n```',
  ])('accepts %j', (text) => {
    expect(places(text)).toEqual([])
  })
})

describe('checkFileNames', () => {
  const messages = (path: string): string[] =>
    checkFileNames(plantedWorkspace([], [{ path, text: '' }])).map((finding) => finding.message)

  it('finds a name that says nothing', () => {
    expect(messages('packages/lower/src/helpers.ts')).toEqual(['has a name that does not say what the file does'])
  })

  it('finds a name that is not in kebab-case', () => {
    expect(messages('packages/lower/test/heapBuffer.test.ts')).toEqual(['is not in kebab-case'])
  })

  it('accepts kebab-case and sections of the paper', () => {
    expect([
      ...messages('packages/lower/src/heap-buffer.ts'),
      ...messages('packages/lower/test/paper/3.5-log-replication.test.ts'),
    ]).toEqual([])
  })
})
