import { readdirSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

const chapter = new URL('../manual/raft-framework/', import.meta.url)
const read = (file: string): string => readFileSync(new URL(file, chapter), 'utf8')

// Under pnpm, a program can import only what it has installed itself.
it.each(readdirSync(new URL('snippets', chapter)))('%s imports only packages that the Raft chapter asks for', (file) => {
  const introduction = read('index.md')
  const imported = read(`snippets/${file}`).match(/@copycat\/[\w-]+/g) ?? []

  expect(imported.filter((name) => !introduction.includes(`\`${name}\``))).toEqual([])
})
