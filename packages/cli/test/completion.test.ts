import { spawnSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'

describe('copycat completion', () => {
  it('completes commands and options in bash', { tags: 'posix' }, async () => {
    const terminal = new FakeTerminal()
    expect(await runCli(['completion', 'bash'], terminal)).toBe(ExitCode.done)

    const complete = (...words: string[]): string => {
      const typed = `COMP_WORDS=(copycat ${words.map((word) => `'${word}'`).join(' ')}); COMP_CWORD=${words.length}`
      const script = `${terminal.output}\n${typed}; _copycat; echo "\${COMPREPLY[*]}"`
      return spawnSync('bash', ['-c', script], { encoding: 'utf8' }).stdout.trim()
    }

    expect(complete('st')).toBe('status')
    expect(complete('--json', 'members', 'tr')).toBe('transfer')
    expect(complete('members', 'add', '4', 'host:1', '--le')).toBe('--learner')
  })
})
