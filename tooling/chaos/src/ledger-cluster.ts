import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { bundle } from '@copycat-tooling/sim/bundle'
import type { ledgerReleases } from '@copycat-tooling/sim/ledger'
import type { Member } from '@copycat/protocol'
import type { RaftServerOptions } from '@copycat/raft'

/** The argument of `ledger-process.ts`. */
export interface LedgerStart extends Pick<RaftServerOptions, 'memberId' | 'members' | 'join' | 'type' | 'openTimeout'> {
  readonly release: keyof typeof ledgerReleases
  readonly directory: string
}

/** What that process tells its parent. */
export type LedgerNews =
  | { readonly type: 'ready' }
  | { readonly type: 'stopped'; readonly reason: string }
  | { readonly type: 'hashed'; readonly index: number; readonly hash: number }

/** The second build also has a later revision of Copycat's own code. */
const laterCopycat = [
  {
    file: 'state-machine/src/capabilities.ts',
    replace: "{ type: 'copycat', revision: ",
    by: "{ type: 'copycat', revision: 1 + ",
  },
]

/** Processes that run different builds. Members 1 to 3 found the cluster, and further ones join as learners. */
export class LedgerCluster {
  readonly members: readonly Member[]
  /** Why members have stopped by themselves. */
  readonly stops: Map<number, string> = new Map()
  /** For each entry at which states were compared, the hashes with their members, of all their lives. */
  readonly hashes: Map<number, { id: number; hash: number }[]> = new Map()
  private readonly running = new Map<number, ChildProcess>()
  private readonly directory = mkdtempSync(path.join(tmpdir(), 'copycat-ledger-'))

  constructor(ports: readonly number[]) {
    this.members = ports.map((port, at) => ({ id: at + 1, host: '127.0.0.1', port }))
  }

  /** Drains the member if it runs, and starts it with this release. Resolves when it is ready. */
  async start(id: number, release: LedgerStart['release'], openTimeout: number = 60_000): Promise<void> {
    const program = await bundle(path.join(import.meta.dirname, 'ledger-process.ts'), {
      edits: release === 2 ? laterCopycat : [],
    })
    await this.end(id, 'SIGTERM')

    const start: LedgerStart = {
      release,
      openTimeout,
      memberId: id,
      directory: path.join(this.directory, String(id)),
      ...(id <= 3 ? { members: this.members.slice(0, 3) } : { members: this.members, join: true, type: 'learner' }),
    }

    const child = fork(program, [JSON.stringify(start)], { execArgv: [] })
    this.running.set(id, child)
    child.on('message', (news: LedgerNews) => {
      if (news.type === 'stopped') this.stops.set(id, news.reason)
      if (news.type === 'hashed') this.hashes.set(news.index, [...(this.hashes.get(news.index) ?? []), { id, hash: news.hash }])
    })
    await waitUntilReady(child)
  }

  /** Every member that runs takes a snapshot, from which its next release must start. */
  async takeSnapshots(): Promise<void> {
    for (const child of this.running.values()) {
      child.send('snapshot')
      await waitUntilReady(child)
    }
  }

  async end(id: number, signal: NodeJS.Signals): Promise<void> {
    const child = this.running.get(id)
    this.running.delete(id)
    if (child?.kill(signal) === true) await once(child, 'exit')
  }

  async close(): Promise<void> {
    for (const id of this.running.keys()) await this.end(id, 'SIGKILL')
    rmSync(this.directory, { recursive: true, force: true })
  }
}

function waitUntilReady(child: ChildProcess): Promise<void> {
  return new Promise((resolve, reject) => {
    child.once('exit', (code) => reject(new Error(`a member has ended with ${code}`)))
    child.on('message', (news: LedgerNews) => {
      if (news.type === 'ready') resolve()
      if (news.type === 'stopped') reject(new Error(news.reason))
    })
  })
}
