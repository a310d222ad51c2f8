import assert from 'node:assert/strict'
import { RaftClient, type SessionRecovery } from '@copycat/client'
import { RaftServer, Storage } from '@copycat/raft'
import { LocalTransport } from '@copycat/transport-local'
import { Reserve, Seats, Taken } from './seats.ts'

const transport = new LocalTransport()
const members = [{ id: 1, host: 'server-1', port: 5001 }]
const storage = new Storage({ level: 'MEMORY' })
const server = await RaftServer.open({ memberId: 1, members, transport, storage, stateMachine: new Seats() })

// #region recovery
const client = await RaftClient.open({ members, transport })
const recovered = new Promise<SessionRecovery>((resolve) => client.onRecover(resolve))
assert.equal(await client.submit(new Reserve('7B')), true)
const { id, lease } = client.session
assert(lease.isValid())

// An operator forces the session to expire.
await server.cluster.endSession(id)
const { previous, session } = await recovered
assert.equal(previous.state, 'EXPIRED')
assert(lease.signal.aborted)

// The client continues with a new session, and the seat is free again.
assert.equal(session, client.session)
assert.deepEqual(await client.submit(new Taken()), [])
// #endregion recovery

await client.close()
await server.close()
