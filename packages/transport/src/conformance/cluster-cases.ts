import assert from 'node:assert/strict'
import { bytes, text } from './bytes.ts'
import { withPair } from './transport-setup.ts'
import type { Transport } from '../transport.ts'
import type { TransportCase } from './transport-setup.ts'

const defaultMaxMessageBytes = 16 * 1024 * 1024

/** Cases about what the members of a cluster need beyond the delivery of messages. */
export const clusterCases: readonly TransportCase[] = [
  withPair('the accepting end knows that a member has connected', async ({ server }) => {
    assert.equal(
      server.identity?.role,
      'member',
      "servers refuse a connection without an identity, and take Raft messages only from { role: 'member' }",
    )
    assert.equal(typeof server.identity.name, 'string')
  }),
  withPair('both ends accept messages of 16 MiB', async ({ client, server }) => {
    const smallest = Math.min(client.maxMessageBytes, server.maxMessageBytes)
    assert.ok(smallest >= defaultMaxMessageBytes, 'a member refuses a connection that cannot carry its largest log entry')
  }),
  {
    name: 'two members listen, and each connects to the other by its id and its configured host',
    needs: 'cluster',
    async run({ server, client, host }) {
      const listen = async (transport: Transport, memberId: number): Promise<number> => {
        const { address } = await transport.listen(
          { host, port: 0 },
          (connection) => connection.handle(1, (_, respond) => respond?.([bytes(`${memberId} to ${connection.identity?.role}`)])),
          { memberId },
        )
        return address.port
      }

      const ask = async (transport: Transport, memberId: number, port: number): Promise<string> => {
        const connection = await transport.connect({ host, port }, { memberId })
        return text(await connection.request(1, [], { timeout: 5000 }))
      }

      const ports = [await listen(server, 1), await listen(client, 2)] as const
      assert.deepEqual(await Promise.all([ask(client, 1, ports[0]), ask(server, 2, ports[1])]), ['1 to member', '2 to member'])
    },
  },
]
