import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { listInstructions, withNpmInstructions } from './npm-instructions.ts'

// Run once, when the npm scope is ours: makes the documentation install Copycat from npm, and then deletes itself.

const root = path.resolve(import.meta.dirname, '../../..')
const ownFiles = ['src/switch-to-npm.ts', 'src/npm-instructions.ts', 'test/npm-instructions.test.ts']

// Nothing is written before every file has been rewritten, so that an error leaves the clone as it was.
const rewritten = listInstructions(root).map((file) => {
  const original = readFileSync(path.join(root, file), 'utf8')
  return { file, text: withNpmInstructions(file, original) }
})

for (const { file, text } of rewritten) writeFileSync(path.join(root, file), text)
for (const file of ownFiles) rmSync(path.join(root, 'tooling/release', file))

console.log('The documentation now installs Copycat from npm. Review the changes, and commit them.')
