import { mkdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'
import { openReplica } from './one-replica.ts'

const temporaryPath = temporaryFiles()

describe('copycat console', () => {
  it.each([
    { options: [], isReadOnly: false, statusOfChange: 400 },
    { options: ['--read-only'], isReadOnly: true, statusOfChange: 405 },
  ])(
    'prints an address whose token logs in, and stops at Ctrl+C, with $options',
    async ({ options, isReadOnly, statusOfChange }) => {
      const { env } = await openReplica()
      const stop = new AbortController()
      onTestFinished(() => stop.abort())
      const terminal = Object.assign(new FakeTerminal(env), { signal: stop.signal })

      const running = runCli(['console', ...options], terminal)
      await expect.poll(() => terminal.output, { timeout: 20_000 }).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/#token=\w{32}\n$/)
      const { origin, hash } = new URL(terminal.output)

      expect((await fetch(`${origin}/state`)).status).toBe(401)

      const headers = { 'x-copycat-token': hash.slice('#token='.length) }
      const state = await fetch(`${origin}/state`, { headers })
      expect(await state.json()).toMatchObject({ manageJobs: true, isReadOnly })
      expect(await fetch(`${origin}/jobs?action=unknown`, { method: 'POST', headers })).toHaveProperty('status', statusOfChange)

      stop.abort()
      expect(await running).toBe(ExitCode.done)
      await expect(fetch(origin)).rejects.toThrow('fetch failed')
    },
  )
})

describe('a command whose cluster does not answer', () => {
  async function errorsOf(args: readonly string[], env: Record<string, string>): Promise<string> {
    const terminal = new FakeTerminal(env)
    terminal.columns = undefined

    expect(await runCli(args, terminal)).toBe(ExitCode.failed)

    return terminal.errors.replace(/\s+/g, ' ')
  }

  it.each(['status', 'console', 'members remove 2 --force --yes --timeout 0', 'get /a b'])(
    '`%s` says once which cluster it is using, and why',
    { tags: 'heavy' },
    async (command) => {
      const errors = await errorsOf(command.split(' '), { COPYCAT_MEMBERS: '127.0.0.1:1' })
      expect(errors.split('is using the cluster at 127.0.0.1:1, as set by COPYCAT_MEMBERS.')).toHaveLength(2)
    },
  )

  it('names the option that overrides the variable', async () => {
    const errors = await errorsOf(['status', '--members', '127.0.0.1:2'], { COPYCAT_MEMBERS: '127.0.0.1:1' })
    expect(errors).toContain('the cluster at 127.0.0.1:2, as set by --members.')
  })

  it('names the folder of a local cluster, or where it looked for one', async () => {
    const env = { COPYCAT_DATA_DIR: temporaryPath(), COPYCAT_CLUSTER_ID: '0'.repeat(32) }
    expect(await errorsOf(['status'], env)).toContain(`there is no local cluster in ${env.COPYCAT_DATA_DIR}`)

    mkdirSync(env.COPYCAT_DATA_DIR)
    writeFileSync(path.join(env.COPYCAT_DATA_DIR, 'local.json'), JSON.stringify({ secret: 'x'.repeat(32) }))
    expect(await errorsOf(['status'], env)).toContain(`the local cluster in ${env.COPYCAT_DATA_DIR}, because neither`)
    expect(await errorsOf(['resources'], env)).toContain(
      'The cluster cannot be reached because no process is running the local cluster',
    )
  })
})
