import { execFile } from 'node:child_process'
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { ESLint } from 'eslint'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'

const root = path.resolve(import.meta.dirname, '../../..')

const product = 'packages/storage/src'
const door = 'packages/transport-tcp/src'
const forBrowsers = 'packages/buffer/src'
const test = 'packages/buffer/test'

/** What each text does, the folder that it is in, the text, and the rule that refuses it. */
const refused: readonly (readonly [string, string, string, string])[] = [
  [
    'a promise that nobody awaits',
    product,
    `export const a = (b: Promise<void>): void => { b }`,
    'typescript(no-floating-promises)',
  ],
  [
    'an async callback where none is awaited',
    product,
    `export const a = (): void => { [1].forEach(async () => {}) }`,
    'typescript(no-misused-promises)',
  ],
  ['any', product, `export const a: any = 1`, '@typescript-eslint/no-explicit-any'],
  ['a nested await', test, `await (await fetch('a')).text()`, 'no-restricted-syntax'],
  ['variables declared through an array', test, `export const [a, b] = [1, 2]`, 'no-restricted-syntax'],
  [
    'a revision compared with a number',
    product,
    `export const a = (b: { revision: number }): boolean => b.revision >= 2`,
    'no-restricted-syntax',
  ],
  [
    'a number compared with a revision',
    product,
    `export const a = (revisionOf: () => number): boolean => 2 > revisionOf()`,
    'no-restricted-syntax',
  ],
  ['a wrong type', product, `export const a: number = 'a'`, 'typescript(TS2322)'],
  ['a private field that nobody uses', product, `export class A { #a = 1 }`, 'typescript(TS6133)'],
  [
    'a type imported as a value',
    product,
    `import { Socket } from './types.ts'\nexport type A = Socket`,
    '@typescript-eslint/consistent-type-imports',
  ],
  [
    'a number as a condition',
    product,
    `export const a = (n: number): string => (n ? 'a' : 'b')`,
    'typescript(strict-boolean-expressions)',
  ],
  [
    'a case that a switch forgets',
    product,
    `export function a(k: 'x' | 'y'): void { switch (k) { case 'x': break } }`,
    'typescript(switch-exhaustiveness-check)',
  ],
  [
    'numbers sorted as text',
    product,
    `export const a = (n: number[]): number[] => n.sort()`,
    'typescript(require-array-sort-compare)',
  ],
  ['a default export', product, `const a = 1\nexport default a`, 'no-restricted-exports'],
  ['the clock', product, `export const a = Date.now()`, 'no-restricted-properties'],
  ['chance', product, `export const a = Math.random()`, 'no-restricted-properties'],
  ['hrtime', product, `export const a = process.hrtime()`, 'no-restricted-properties'],
  ['nextTick', product, `process.nextTick(() => {})`, 'no-restricted-properties'],
  ['localeCompare', product, `export const a = 'a'.localeCompare('b')`, 'no-restricted-properties'],
  ['random bytes', product, `export const a = crypto.randomUUID()`, 'no-restricted-globals'],
  ['performance', product, `export const a = performance.now()`, 'no-restricted-globals'],
  ['a timer', product, `setTimeout(() => {}, 1)`, 'no-restricted-globals'],
  ['a timer by way of globalThis', product, `globalThis.setTimeout(() => {}, 1)`, 'no-restricted-globals'],
  ['queueMicrotask', product, `queueMicrotask(() => {})`, 'no-restricted-globals'],
  ['WeakRef', product, `export const a = new WeakRef({})`, 'no-restricted-globals'],
  ['Intl', product, `export const a = new Intl.Collator()`, 'no-restricted-globals'],
  ['the console', product, `console.log('a')`, 'no-console'],
  ...[
    'fs',
    'node:fs',
    'node:fs/promises',
    'node:net',
    'node:dns',
    'node:worker_threads',
    'node:os',
    'node:timers',
    'node:child_process',
  ].map((name) => [name, product, `import * as a from '${name}'\nexport const b = a`, 'no-restricted-imports'] as const),
  [
    'random bytes of node:crypto',
    product,
    `import { randomBytes } from 'node:crypto'\nexport const a = randomBytes(1)`,
    'no-restricted-imports',
  ],
  ['a file of 801 lines', test, 'Symbol()\n'.repeat(801).trim(), 'max-lines'],
  ['a line of 131 columns', test, `//${'x'.repeat(129)}`, '@stylistic/max-len'],
  ['a constructor with six parameters', test, 'export class A { constructor(a, b, c, d, e, f) {} }', 'no-restricted-syntax'],
  ...[
    `export * from './types.ts'`,
    `export * as a from './types.ts'`,
    'new Date()',
    'Date(0)',
    `import './types.js'`,
    `import type { A } from '@copycat/raft/internal'`,
    `import '@copycat/buffer-mapped'`,
    `export { a } from '@copycat/raft'`,
    `await import('@copycat/raft')`,
    `type A = import('@copycat/raft').A`,
    `import 'node:assert'`,
    `import './file/a.ts'`,
    `import '@copycat/buffer/file'`,
  ].map((text) => [`${text} in a low layer for browsers`, forBrowsers, text, 'no-restricted-syntax'] as const),
  ...[`using a = open()`, `a instanceof SuppressedError`, `new DisposableStack()`, `Error.isError(a)`].map(
    (text) => [`${text}, which Safari lacks`, forBrowsers, text, 'no-restricted-syntax'] as const,
  ),
  ['an array of an unchecked length', product, `Array.from({ length: input.readUint16() }, readId)`, 'no-restricted-syntax'],
  ['a rename without a sync', product, `await fileSystem.rename('a', 'b')`, 'no-restricted-syntax'],
  ['a folder without a sync', product, `await fileSystem.makeDirectory('a')`, 'no-restricted-syntax'],
  ['a file without a sync', door, `import { writeFile } from 'node:fs/promises'`, 'no-restricted-syntax'],
  ['a suite that imports its own package', `${forBrowsers}/conformance`, `import '@copycat/buffer'`, 'no-restricted-syntax'],
  ['a date in local time', product, `new Date(0).getHours()`, 'no-restricted-properties'],
  ['any behind a door', door, `export const a: any = 1`, '@typescript-eslint/no-explicit-any'],
  ['a default export behind a door', door, `const a = 1\nexport default a`, 'no-restricted-exports'],
]

/** What each text does, and the folder where it may do so. */
const accepted: readonly (readonly [string, string, string])[] = [
  ['a hash', product, `import { createHash } from 'node:crypto'\nexport const a: string = createHash('sha256').digest('hex')`],
  ['a date made of a number', product, `export const a = (time: number): Date => new Date(time)`],
  ['node:assert', product, `import assert from 'node:assert'\nexport const a = (): void => assert.ok(true)`],
  ['Node.js in a folder that browsers do not load', `${forBrowsers}/file`, `import 'node:assert'`],
  ['Node.js in a conformance suite', `${forBrowsers}/conformance`, `import 'node:assert'`],
  ['a file of 800 lines, and comments of 130 columns', test, `//${'𝕏'.repeat(128)}\nSymbol()\n\n`.repeat(800).trim()],
  ['a long URL on a line of its own', test, `// https://example.org/${'x'.repeat(130)}`],
  ['the clock behind a door', door, `export const a = (): number => Date.now() + performance.now()`],
  ['timers and files in a test', test, `import fs from 'node:fs'\nsetTimeout(() => fs.existsSync('a'), 1)`],
]

describe('the lint rules', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'copycat-lint-'))
  const rulesByFile = new Map<string, string[]>()

  beforeAll(async () => {
    const write = (file: string, text: string): void => {
      mkdirSync(path.dirname(path.join(directory, file)), { recursive: true })
      writeFileSync(path.join(directory, file), text)
    }

    copyFileSync(path.join(root, '.oxlintrc.json'), path.join(directory, '.oxlintrc.json'))
    symlinkSync(path.join(root, 'node_modules'), path.join(directory, 'node_modules'), 'junction')
    write('package.json', JSON.stringify({ type: 'module' }))

    const base = path.join(root, 'tooling/build-config/tsconfig.base.json')
    write(
      'tsconfig.json',
      JSON.stringify({ extends: base, compilerOptions: { isolatedDeclarations: false }, include: ['packages'] }),
    )
    write(`${product}/types.ts`, 'export interface Socket { readonly a: number }\n')

    const eslint = new ESLint({ cwd: root })
    for (const [at, [, folder, text]] of [...refused, ...accepted].entries()) {
      const filePath = `${folder}/planted-${at}.ts`
      write(filePath, `${text}\n`)

      const [result] = await eslint.lintText(`${text}\n`, { filePath })
      rulesByFile.set(
        filePath,
        result!.messages.map(({ ruleId, message }) => ruleId ?? message),
      )
    }

    const output = await new Promise<string>((resolve) => {
      const program = path.join(root, 'node_modules/oxlint/bin/oxlint')
      // A run that finds something ends with an exit code that `execFile` takes for an error.
      execFile(process.execPath, [program, '--format=json', 'packages'], { cwd: directory }, (_error, stdout) => resolve(stdout))
    })
    const { diagnostics } = JSON.parse(output) as { diagnostics: readonly { code: string; filename: string }[] }
    for (const { code, filename } of diagnostics) rulesByFile.set(filename, [...(rulesByFile.get(filename) ?? []), code])
  }, 60_000)

  afterAll(() => rmSync(directory, { recursive: true, force: true }))

  it.each(refused.map(([what, folder, , rule], at) => [what, `${folder}/planted-${at}.ts`, rule]))(
    'refuse %s',
    (_what, file, rule) => {
      expect(rulesByFile.get(file)).toContain(rule)
    },
  )

  it.each(accepted.map(([what, folder], at) => [what, `${folder}/planted-${refused.length + at}.ts`]))(
    'accept %s',
    (_what, file) => {
      expect(rulesByFile.get(file)).toEqual([])
    },
  )
})
