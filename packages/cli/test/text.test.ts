import { execFileSync } from 'node:child_process'
import { mkdtempSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { DistributedJobQueue, DistributedMap } from '@copycat/all'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { runCli } from '../src/index.ts'
import { shellWord } from '../src/shell.ts'
import { FakeTerminal } from './fake-terminal.ts'
import { openReplica } from './one-replica.ts'

describe("users' text", () => {
  it.skipIf(process.platform === 'win32').each(['/plain', '/a b; echo $HOME', "/it's `x`", "/two\nlines\\'"])(
    'is passed on unchanged by a shell when it is quoted as advice: %j',
    (text) => {
      expect(execFileSync('bash', ['-c', `printf %s ${shellWord(text)}`], { encoding: 'utf8' })).toBe(text)
    },
  )

  it('cannot begin a line, and is quoted in advice', async () => {
    const { replica, run, fail } = await openReplica()
    await replica.create('/a\nFORGED', DistributedJobQueue)
    await replica.create('/acme; echo $HOME', DistributedJobQueue)

    expect(await run('jobs', 'pause', '/a\nFORGED')).not.toMatch(/^FORGED/m)
    expect(await fail('get', '/acme; echo $HOME')).toContain("`copycat resources show '/acme; echo $HOME'`")
  })

  it('is escaped in a terminal, and unchanged in a pipe', async () => {
    const { replica, env, run } = await openReplica()
    const map = await replica.create('/files', DistributedMap)
    await map.set('csv', 'id\r\n1\u001b')
    await map.set('bytes', Uint8Array.of(0, 255))
    const piped = async (key: string) => {
      const pipe = Object.assign(new FakeTerminal(env), { columns: undefined })
      await runCli(['get', '/files', key], pipe)
      return pipe.output
    }

    expect(await run('get', '/files', 'csv')).toBe('id\\u000d\n1\\u001b\n')
    expect([await piped('csv'), await piped('bytes')]).toEqual(['id\r\n1\u001b\n', '\0\xff'])
  })

  it.each(['1234567890123456789', '1.234567890123456789e18', '12345678901234567.89', '1e999', '1e-999'])(
    'is refused if the number %s would be rounded',
    async (number) => {
      const terminal = new FakeTerminal()

      expect(
        await runCli(['put', '/billing', `[0.0, 0.1, 0.10000000000000001, -2.50, 1e3, 1.5e300, ${number}]`, '--parse'], terminal),
      ).toBe(2)
      expect(terminal.errors).toContain(`The number ${number} cannot`)
    },
  )

  it('keeps numbers that JSON lacks apart from null', async () => {
    const { replica, run } = await openReplica()
    const map = await replica.create('/odd', DistributedMap)
    await map.set('k', [null, NaN, -Infinity])

    expect(JSON.parse(await run('get', '/odd', 'k', '--json'))).toEqual([null, 'NaN', '-Infinity'])
  })
})

describe('no error repeats a secret', () => {
  const secret = 'c0ffee42'.repeat(8)
  const key = `-----BEGIN PRIVATE KEY-----\n${secret}\n-----END PRIVATE KEY-----\n`

  async function expectHidden(args: readonly string[], env: Record<string, string> = {}) {
    const terminal = new FakeTerminal(env)
    expect(await runCli([...args, '--verbose'], terminal)).not.toBe(0)
    expect(terminal.errors).toMatch(/^copycat: /m)
    expect(terminal.errors).not.toContain('ffee42')
  }

  it.each([`--tls-key=${key}`, `--secret-file=${secret}`, `--secret=${secret}`])('that is given in a flag (%#)', (flag) =>
    expectHidden(['status', flag]),
  )

  it.each(['MEMBERS', 'CLUSTER_ID', 'CLIENT', 'ID', 'ADDRESS', 'LISTEN', 'DATA_DIR', 'RESTORE'])(
    'that is in COPYCAT_%s',
    (name) => expectHidden(['status'], { [`COPYCAT_${name}`]: secret }),
  )

  it.each([
    `{ "secrets": { "members": ['${secret}'] } }`,
    `{ "secrets": { "members": ["${secret}",] } }`,
    JSON.stringify({ tls: { key } }),
    JSON.stringify({ secrets: { members: [{ file: secret }] } }),
    JSON.stringify({ secrets: { members: [{ env: secret }] } }),
  ])('that is in a configuration file (%#)', async (text) => {
    const folder = mkdtempSync(join(tmpdir(), 'copycat-cli-'))
    onTestFinished(() => removeFolder(folder))
    writeFileSync(join(folder, 'config.json'), text)

    await expectHidden([
      'server',
      '--id',
      '1',
      '--members',
      '127.0.0.1:0',
      '--data-dir',
      folder,
      '--config',
      join(folder, 'config.json'),
    ])
  })
})
