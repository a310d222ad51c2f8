import { describe, expect, it } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'

/** No process listens there. */
const nobody = { COPYCAT_MEMBERS: '127.0.0.1:1' }

describe('runCli', () => {
  it.each([
    [['stat'], "copycat: unknown command 'stat'"],
    [['status', '--nonsense'], "copycat: unknown option '--nonsense'"],
    [['members', 'remove'], "copycat: missing required argument 'id'"],
    [['members', 'remove', 'two'], 'It must be a whole number of at least 1.'],
    [
      ['members', 'add', '4', 'host:5001', '--learner', '--replace', '2'],
      "'--learner' cannot be used with option '--replace <id>'",
    ],
    [['status', '--secret-file', 'no-such-file'], 'The file no-such-file cannot be read'],
  ])('answers %j with what is wrong, and with exit code 2', async (args, message) => {
    const terminal = new FakeTerminal(nobody)

    expect(await runCli(args, terminal)).toBe(ExitCode.usage)
    expect(terminal.errors).toContain(message)
    expect(terminal.output).toBe('')
  })

  it('has help with examples for each command', async () => {
    const help = async (...args: string[]): Promise<string> => {
      const terminal = new FakeTerminal()

      expect(await runCli([...args, '--help'], terminal)).toBe(ExitCode.done)
      expect(terminal.output.split('\n').filter((line) => line.length > 80)).toEqual([])

      return terminal.output
    }

    const names = [...(await help()).matchAll(/^ {2}([a-z]+) {2,}/gm)].map(([, name]) => name!).filter((name) => name !== 'help')

    expect(names).toEqual(expect.arrayContaining(['status', 'get', 'recover', 'completion']))
    for (const name of names) expect(await help(name)).toMatch(/Examples:\n {2}(copycat|source)/)
  })

  it('prints causes only when asked', async () => {
    const plain = new FakeTerminal()
    const verbose = new FakeTerminal()

    await runCli(['status', '--secret-file', 'no-such-file'], plain)
    await runCli(['status', '--secret-file', 'no-such-file', '--verbose'], verbose)

    expect(plain.errors).not.toContain('    at ')
    expect(verbose.errors).toContain('    at ')
  })

  it('asks for confirmation before it forces anything', async () => {
    const force = ['members', 'remove', '2', '--force', '--timeout', '0']
    const script = new FakeTerminal(nobody)
    const person = new FakeTerminal(nobody, 'no')
    const sure = new FakeTerminal(nobody, 'yes')

    for (const terminal of [script, person]) expect(await runCli(force, terminal)).toBe(ExitCode.failed)
    expect(script.errors).toContain('Add --yes if this is what you want.')
    expect(person.errors).toContain('Nothing was changed.')
    // Nobody was reached, so it is certain that nothing has changed.
    expect(await runCli(force, sure)).toBe(ExitCode.failed)
    expect(sure.errors).toContain('No member is responding')
  })
})
