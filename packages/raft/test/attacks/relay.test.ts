import { connect, createServer } from 'node:net'
import { WebSocketTransport } from '@copycat/transport-ws'
import { silentLogger } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import { AttackedCluster } from './attacked-cluster.ts'

it(
  'an attacker on the port of a stopped member cannot relay the proofs that it gets to another member',
  { tags: 'heavy' },
  async () => {
    const warnings: string[] = []
    const cluster = await AttackedCluster.open(3, { tcp: { logger: { warn: (line) => warnings.push(line) } } })
    const stopped = cluster.server('follower')
    const leader = cluster.server('leader')
    const { id, host, port } = stopped.address

    await stopped.close()
    const stranger = createServer((from) => {
      const to = connect(leader.address.port, host).on('error', () => from.destroy())
      from
        .on('error', () => to.destroy())
        .pipe(to)
        .pipe(from)
    }).listen(port, host)
    onTestFinished(() => void stranger.close())

    await expect
      .poll(() => warnings.join(), { timeout: 10_000 })
      .toContain(`proof is for member ${id}, but this is member ${leader.memberId}`)

    await cluster.add()
  },
)

it('a proof over a WebSocket counts only for the member that it names', async () => {
  const secrets = { members: ['the secret of members'] }
  const transport = new WebSocketTransport({
    tls: false,
    secrets,
    logger: silentLogger,
    connectTimeout: 10_000,
    handshakeTimeout: 10_000,
  })
  onTestFinished(() => transport.close())
  let accepted = 0

  const { address } = await transport.listen({ host: '127.0.0.1', port: 0 }, () => (accepted += 1), { memberId: 1 })
  await expect(transport.connect(address, { memberId: 2 })).rejects.toThrow('another member answers at the address of member 2')
  expect(accepted).toBe(0)

  await transport.connect(address, { memberId: 1 })
  expect(accepted).toBe(1)
})
