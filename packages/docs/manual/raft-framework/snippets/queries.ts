import assert from 'node:assert/strict'
import { RaftClient } from '@copycat/client'
import { RaftServer, Storage } from '@copycat/raft'
import { LocalTransport } from '@copycat/transport-local'
import { Reserve, Seats, Taken } from './seats.ts'

const transport = new LocalTransport()
const members = [{ id: 1, host: 'server-1', port: 5001 }]
const storage = new Storage({ level: 'MEMORY' })
const server = await RaftServer.open({ memberId: 1, members, transport, storage, stateMachine: new Seats() })
const client = await RaftClient.open({ members, transport })

// #region levels
// By default, a query sees this client's earlier commands, even without an await.
const reserving = client.submit(new Reserve('7B'))
assert.deepEqual(await client.submit(new Taken()), ['7B'])
await reserving

// Any server that is reasonably up to date may answer.
const quick = { consistency: 'SERIALIZABLE', maxStaleness: 5_000 } as const
assert.deepEqual(await client.submit(new Taken(), quick), ['7B'])

// With leases enabled, the leader answers without contacting the followers.
await server.cluster.setLeaseReads(true)
const byLease = { consistency: 'LINEARIZABLE_LEASE' } as const
assert.deepEqual(await client.submit(new Taken(), byLease), ['7B'])
// #endregion levels

await client.close()
await server.close()
