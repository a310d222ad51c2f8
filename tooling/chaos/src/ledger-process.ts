// A member with one release of the ledger. It tells its parent when it is ready, the hashes of its state, and why it stops.
import { subscribe } from 'node:diagnostics_channel'
import { setTimeout } from 'node:timers/promises'
import { ledgerReleases } from '@copycat-tooling/sim/ledger'
import { CopycatReplica, Storage, TcpTransport } from '@copycat/all'
import type { RaftEvent } from '@copycat/raft/test/white-box'
import { silentLogger } from '@copycat/utils'
import { raftChannel } from '@copycat/utils/internal'
import type { LedgerNews, LedgerStart } from './ledger-cluster.ts'

const { release, directory, ...options } = JSON.parse(process.argv[2]!) as LedgerStart
const tell = (news: LedgerNews): void => void process.send!(news)

subscribe(raftChannel, (message) => {
  const event = message as RaftEvent
  if (event.type === 'hashed') tell(event)
  if (event.type === 'failed') tell({ type: 'stopped', reason: event.error.message })
})
const replica = new CopycatReplica({
  bootstrap: 'all',
  ...options,
  resources: [ledgerReleases[release]],
  transport: new TcpTransport({ logger: silentLogger }),
  storage: new Storage({ directory }),
  logger: silentLogger,
})
process.once('SIGTERM', () => void replica.drain().finally(() => process.exit()))
process.once('disconnect', () => process.exit())
try {
  await replica.open()
  while (!(await replica.health()).isReady) await setTimeout(50)
  tell({ type: 'ready' })
  process.on('message', () => void replica.server.cluster.backup(`${directory}.backup`).then(() => tell({ type: 'ready' })))
} catch (error) {
  tell({ type: 'stopped', reason: (error as Error).message })
}
