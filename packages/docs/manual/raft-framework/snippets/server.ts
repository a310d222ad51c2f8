import assert from 'node:assert/strict'
import { RaftServer } from '@copycat/raft'
import { MemoryFileSystem, Storage } from '@copycat/storage'
import { LocalNetwork, LocalTransport } from '@copycat/transport-local'
import { Seats } from './seats.ts'

const network = new LocalNetwork()
const members = [1, 2, 3].map((id) => ({ id, host: `server-${id}`, port: 5001 }))
const disks = new Map(members.map(({ id }) => [id, new MemoryFileSystem()]))

function open(memberId: number): Promise<RaftServer> {
  const fileSystem = disks.get(memberId)!
  return RaftServer.open({
    memberId,
    members,
    transport: new LocalTransport({ network }),
    storage: new Storage({ directory: 'data', fileSystem, maxSegmentSize: 1024 * 1024 }),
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
