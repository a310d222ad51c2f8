import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { allResources, CopycatReplica, Storage, TcpTransport } from '@copycat/all'
import { silentLogger } from '@copycat/utils'
import { describe, expect, it, onTestFinished } from 'vitest'
import { ExitCode, runCli } from '../src/index.ts'
import { FakeTerminal } from './fake-terminal.ts'
import { openReplica } from './one-replica.ts'

/** Adds a member to the cluster of `first`. */
async function join(first: CopycatReplica, memberId: number, type: 'voter' | 'learner'): Promise<CopycatReplica> {
  const probe = createServer().listen(0, '127.0.0.1')
  await once(probe, 'listening')
  const { port } = probe.address() as AddressInfo
  await once(probe.close(), 'close')

  const replica = await CopycatReplica.open({
    memberId,
    type,
    join: true,
    members: [first.server.address, { id: memberId, host: '127.0.0.1', port }],
    transport: new TcpTransport({ logger: silentLogger }),
    storage: new Storage({ level: 'MEMORY' }),
    resources: allResources,
    logger: silentLogger,
  })
  onTestFinished(() => replica.close())
  return replica
}

describe('copycat members remove', { timeout: 60_000 }, () => {
  it('fails for an id that is not a member, also with --yes', async () => {
    const { fail } = await openReplica()
    expect(await fail('members', 'remove', '7', '--yes')).toContain('has no member 7, so nothing was changed. Its members are 1.')
  })

  it('asks before it removes a running voter, but not a learner or a voter that is down', { tags: 'heavy' }, async () => {
    const { replica, run, fail, env } = await openReplica()
    await join(replica, 2, 'voter')
    const third = await join(replica, 3, 'voter')

    await join(replica, 4, 'learner')
    expect(await fail('members', 'remove', '3')).toMatch(
      /Member 3 is a voter, and is running\..* of which none can fail\..*--yes/,
    )
    expect(await runCli(['members', 'remove', '3'], new FakeTerminal(env, 'no'))).toBe(ExitCode.failed)
    expect(await run('members', 'remove', '4')).toBe('Member 4 was removed.\n')

    await third.close()
    await expect.poll(() => run('members'), { timeout: 20_000 }).toMatch(/ 3 .* voter +unreachable/)
    expect(await run('members', 'remove', '3')).toBe('Member 3 was removed.\n')
    expect(await run('members', 'remove', '2', '--yes')).toBe('Member 2 was removed.\n')
  })
})

it(
  'copycat status waits for a member that takes more than a second to accept a connection',
  { tags: 'heavy', timeout: 60_000 },
  async () => {
    const { replica, run } = await openReplica()
    const slow = createServer((near) => {
      const timer = setTimeout(() => near.pipe(connect(replica.server.address).on('error', () => {})).pipe(near), 1_200)
      near.on('error', () => {}).on('close', () => clearTimeout(timer))
    }).listen(0, '127.0.0.1')
    onTestFinished(() => void slow.close())

    await once(slow, 'listening')
    const output = await run('status', '--members', `127.0.0.1:${(slow.address() as AddressInfo).port}`)

    expect(output).toContain('The cluster can accept writes')
  },
)

it('copycat status fails if the listed addresses belong to two clusters, although each accepts writes', async () => {
  const replicas = [await openReplica(), await openReplica()]
  const terminal = new FakeTerminal({ COPYCAT_MEMBERS: replicas.map(({ env }) => env['COPYCAT_MEMBERS']).join() })

  expect(await runCli(['status'], terminal)).toBe(ExitCode.failed)
  expect(terminal.output).toContain('there are 2 clusters')
})
