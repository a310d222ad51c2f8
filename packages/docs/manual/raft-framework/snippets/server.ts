import assert from 'node:assert/strict'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { RaftServer, Storage } from '@copycat/raft'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { Seats } from './seats.ts'

const network = new LocalNetwork()
const members = [1, 2, 3].map((id) => ({ id, host: `server-${id}`, port: 5001 }))
const folder = await mkdtemp(join(tmpdir(), 'seats-'))

function open(memberId: number): Promise<RaftServer> {
  return RaftServer.open({
    memberId,
    members,
    transport: new LocalTransport({ network }),
    bootstrap: 'all',
    storage: new Storage({ directory: join(folder, `${memberId}`), maxSegmentSize: 1024 * 1024 }),
    stateMachine: new Seats(),
    // A long timeout prevents unwanted elections on a busy machine.
    electionTimeout: 2_000,
  })
}

const servers = await Promise.all(members.map(({ id }) => open(id)))

// #region restart
const leader = servers.find(({ state }) => state === 'leader')!
const successor = await leader.cluster.transferLeadership()
assert.notEqual(successor, leader.memberId)

// The server is still a member when it restarts.
await leader.close()
const again = await open(leader.memberId)
assert.equal(again.cluster.members.length, 3)
// #endregion restart

await Promise.all([...servers, again].map((server) => server.close()))
await rm(folder, { recursive: true })
