import path from 'node:path'
import { ExitCode } from '@copycat/cli'
import { expect, it, vi } from 'vitest'
import { CommandCluster } from '../src/command-cluster.ts'

const patience = { timeout: 20_000, interval: 100 }

it('the command copycat runs a cluster, looks after it, and says what is wrong when it has no majority', async () => {
  await using cluster = await CommandCluster.create(3, 1)
  const { directory, servers } = cluster
  for (const id of [1, 2, 3]) cluster.start(id)
  await vi.waitFor(async () => expect((await cluster.done('status')).match(/ ready$/gm)).toHaveLength(3), patience)

  await cluster.done('put', '/config', 'color', 'blue')
  expect(await cluster.done('get', '/config', 'color')).toBe('blue\n')
  expect(await cluster.done('resources')).toMatch(/^\/config +map +([\d.]+ \w*B +)?entries 1$/m)
  expect(await cluster.done('sessions')).toMatch(/\d+ sessions\n$/)
  expect(await cluster.done('limits')).toContain('maxStateBytes')

  const backup = path.join(directory, 'backup')
  expect(await cluster.done('backup', backup)).toContain('the state as of entry')
  expect(cluster.runAlone(['restore', backup]).output).toContain('/config')
  expect(cluster.runAlone(['log', path.join(directory, '2')]).output).toContain('is intact. Member 2 is running as process')
  expect(cluster.runAlone(['members', 'remove', 'two'])).toMatchObject({ code: ExitCode.usage, output: '' })

  cluster.start(4, ['--join'], `${cluster.entryOf(1)},${cluster.entryOf(4)}`)
  await cluster.done('members', 'add', '4', cluster.entryOf(4).slice(2))
  expect(await cluster.done('members')).toMatch(/^ +4 .*(voter|leader)/m)

  await cluster.done('members', 'remove', '4', '--yes')
  expect(await cluster.done('members', 'transfer', '1')).toBe('Member 1 is now the leader.\n')

  servers.get(2)!.kill('SIGTERM')
  await vi.waitFor(() => expect(servers.get(2)!.exitCode).toBe(0), patience)

  servers.get(3)!.kill('SIGSTOP')
  await vi.waitFor(async () => {
    const begun = performance.now()

    const { code, output } = await cluster.run('status', '--timeout', '700')

    expect(code).toBe(ExitCode.failed)
    expect(output).toMatch(/^The cluster cannot accept writes: it needs 2 of its 3 voters/)
    expect(performance.now() - begun).toBeLessThan(2_000)
  }, patience)

  const { code, errors } = await cluster.run('put', '/config', 'color', 'red')
  expect(code).not.toBe(ExitCode.done)
  expect(errors).toContain('copycat status')

  for (const id of [1, 3]) servers.get(id)!.kill('SIGKILL')
  await vi.waitFor(() => expect(servers.get(1)!.signalCode).toBe('SIGKILL'), patience)

  const recovered = path.join(directory, 'recovered')
  expect(cluster.runAlone(['recover', path.join(directory, '1'), recovered, '--yes']).output).toContain('the state as of entry')
  expect(cluster.runAlone(['restore', recovered]).output).toContain('/config')
})
