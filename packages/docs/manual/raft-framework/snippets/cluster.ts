import assert from 'node:assert/strict'
import { RaftClient } from '@copycat/client'
import { RaftServer, Storage } from '@copycat/raft'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { Reserve, Seats, Taken } from './seats.ts'

const network = new LocalNetwork()
const members = [1, 2, 3].map((id) => ({ id, host: `server-${id}`, port: 5001 }))
const servers = await Promise.all(
  members.map(({ id }) =>
    RaftServer.open({
      memberId: id,
      members,
      transport: new LocalTransport({ network }),
      storage: new Storage({ level: 'MEMORY' }),
      stateMachine: new Seats(),
    }),
  ),
)

const client = await RaftClient.open({ members, transport: new LocalTransport({ network }) })
assert.equal(await client.submit(new Reserve('7B')), true)
assert.equal(await client.submit(new Reserve('7B')), false)
assert.deepEqual(await client.submit(new Taken()), ['7B'])

await client.close()
await Promise.all(servers.map((server) => server.close()))
