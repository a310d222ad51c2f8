import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { never, type Operation } from '../src/history.ts'
import type { Input, Workload } from '../src/journal.ts'
import { buildChecker } from '../src/porcupine.ts'

const folder = mkdtempSync(path.join(tmpdir(), 'copycat-checker-'))
const check = buildChecker(folder)

afterAll(() => rmSync(folder, { recursive: true }))

/** Calls one after the other, such as `put 1; get = 1`. `= ?` is an unknown outcome. */
function operationsOf(text: string): Operation[] {
  return text.split('; ').map((call, at) => {
    const [question, answer] = call.split(' = ')
    const [name, ...args] = question!.split(' ')
    const Input = { Key: 'k', Op: name as Input['Op'], Args: args.map(Number) }
    const begun = { ClientId: at, Input, Call: 2 * at }
    if (answer === '?') return { ...begun, Output: { Unknown: true }, Return: never }

    return { ...begun, Output: { Values: answer?.split(' ').map(Number) ?? [] }, Return: 2 * at + 1 }
  })
}

describe.skipIf(check === undefined)('with Go and Porcupine', () => {
  it.each<[Workload, string, boolean]>([
    ['map', 'get = 0; put 1; compareAndSet 1 2 = 1; compareAndSet 1 3 = 0; get = 2', true],
    ['map', 'put 1 = ?; get = 0; get = 1', true],
    ['map', 'put 1; compareAndSet 1 2 = ?; get = 1', true],
    ['map', 'put 1; put 2; get = 1', false],
    ['map', 'put 1 = ?; get = 1; get = 0', false],
    ['map', 'put 1; compareAndSet 2 3 = 1', false],
    ['map', 'put 1; compareAndSet 1 2 = 0', false],
    ['transactions', 'transfer 0 1 5 = 0 0; transfer 1 2 3 = ?; audit = -5 2 3 0', true],
    ['transactions', 'transfer 0 1 5 = ?; audit = -5 0 0 0', false],
    ['transactions', 'transfer 0 1 5 = ?; audit = -10 10 0 0', false],
    ['transactions', 'transfer 0 1 5 = 0 0; transfer 0 2 1 = 0 0', false],
    ['lock', 'acquire = 3; use = 3; acquire = 8; use = 8', true],
    ['lock', 'acquire = 3; acquire = 8; use = 3', false],
    ['lock', 'acquire = 8; acquire = 3', false],
    ['jobs', 'add; finish; effects = 1', true],
    ['jobs', 'add = ?; effects = 0', true],
    ['jobs', 'add; effects = 0', false],
    ['jobs', 'add = ?; finish; effects = 0', false],
    ['jobs', 'add; finish; effects = 2', false],
    ['jobs', 'add; finish; finish', false],
    ['jobs', 'finish', false],
  ])('the model of %s judges "%s" as %s', (workload, calls, isRight) => {
    const file = path.join(folder, 'history.jsonl')

    writeFileSync(
      file,
      operationsOf(calls).reduce((text, operation) => `${text}${JSON.stringify(operation)}\n`, ''),
    )

    expect(check!(workload, file)).toMatchObject(isRight ? { Ok: 1, Illegal: [] } : { Ok: 0, Illegal: ['k'] })
  })

  it.each([
    ['--times 1', 0, 'PASSED'],
    ['--times 2 --faults cut-off-follower --mutant follower-reads-locally', 1, 'VIOLATION'],
  ])('pnpm evidence %s ends with %i and %s', { timeout: 600_000 }, (args, exitCode, word) => {
    const cwd = path.resolve(import.meta.dirname, '../../..')

    const { status, stdout } = spawnSync('pnpm', ['run', '--silent', 'evidence', ...args.split(' ')], { cwd, encoding: 'utf8' })

    expect(status, stdout).toEqual(exitCode)
    expect(stdout.trim().split('\n').at(-1)!.split(':')[0], stdout).toEqual(word)
  })
})
