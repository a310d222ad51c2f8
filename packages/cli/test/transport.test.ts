import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { removeFolder } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'
import webSockets from './web-sockets.ts'

describe('--transport', () => {
  it('replaces TCP in the server and in the other commands, and gets their secret', async () => {
    const transport = ['--transport', join(import.meta.dirname, 'web-sockets.ts')]
    const env = { COPYCAT_SECRET: 'the secret of the members' }
    const folder = mkdtempSync(join(tmpdir(), 'copycat-cli-'))
    const stop = new AbortController()
    const server = Object.assign(new FakeTerminal(env), { signal: stop.signal })

    const member = ['--id', '1', '--members', '127.0.0.1:0', '--data-dir', folder, ...transport]
    await runCli(['init', ...member], new FakeTerminal(env))
    const running = runCli(['server', ...member], server)
    const stranger = webSockets({ logger: { warn: () => {} }, connectTimeout: 10_000 })
    onTestFinished(async () => {
      stop.abort()
      await Promise.all([running, stranger.close()])
      await removeFolder(folder)
    })

    const openAt = /is open at [\d.]+:(\d+)/
    await expect.poll(() => server.errors, { timeout: 60_000 }).toMatch(openAt)

    const port = Number(openAt.exec(server.errors)![1])

    expect(await runCli(['resources', '--members', `127.0.0.1:${port}`, ...transport], new FakeTerminal(env))).toBe(ExitCode.done)
    await expect(stranger.connect({ host: '127.0.0.1', port })).rejects.toThrow('requires a secret')
  }, 90_000)

  it('says when its package is not installed', async () => {
    const terminal = new FakeTerminal()

    expect(await runCli(['status', '--transport', 'carrier-pigeons'], terminal)).toBe(ExitCode.usage)
    expect(terminal.errors).toContain('--transport must name a file or an installed package')
  })
})
