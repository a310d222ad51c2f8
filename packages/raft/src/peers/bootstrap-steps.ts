import type { BootstrapRecord } from '@copycat/storage'
import { ConfigurationError, type CopycatError, type Timer } from '@copycat/utils'
import type { ResolvedRaftServerOptions } from '../base/options.ts'
import type { FormerPeers } from './former-peers.ts'

/**
 * Milliseconds that a single member waits before it bootstraps, so that the members of an existing cluster can reach it first.
 */
const discoveryMillis = 2_000

/**
 * Milliseconds that a restore waits. Its start index is derived from the current second. If the cluster served within that
 * second, another restore could get the same index, and issue the same fencing tokens again.
 */
export const restoreTime: number = 1_000

/** What {@link BootstrapSteps} needs of its server. */
export interface BootstrapPorts {
  /** Writes the bootstrap record to disk, and then calls `done` unless the server fails or stops. */
  store(bootstrap: BootstrapRecord, done: () => void): void
  /** Starts the Raft node, and announces the bootstrap record to other servers. Called once. */
  complete(bootstrap: BootstrapRecord): void
  onRefused(error: CopycatError): void
}

/** Completes the bootstrap. A single member first listens for an existing cluster; a restore first stores its start index. */
export class BootstrapSteps {
  private readonly options: ResolvedRaftServerOptions
  private readonly ports: BootstrapPorts
  private timer: Timer | undefined
  private isStoring = false
  private isComplete = false

  constructor(options: ResolvedRaftServerOptions, ports: BootstrapPorts) {
    this.options = options
    this.ports = ports
  }

  /**
   * Bootstraps a single-member cluster at an address that other machines can reach. The server may be a wiped member of a cluster
   * that has grown since. So it first waits for that cluster to connect, and then requires `copycat init` or
   * `bootstrap: 'single'`.
   * @param formerPeers notices that cluster if the server has lost the secret too.
   */
  beginSingleMember(bootstrap: BootstrapRecord, formerPeers: FormerPeers, isInit: boolean): void {
    const { memberId, bootstrap: option, restore } = this.options
    const rule =
      `must be 'single' to start a new cluster with member ${memberId} only, at an address that other machines can reach. `
      + 'If this member already belongs to a cluster, add the other members to the members option instead'

    this.runAfter(discoveryMillis, () => {
      const { refusal } = formerPeers
      if (refusal !== undefined) return this.ports.onRefused(refusal)

      if (isInit || option === 'single' || option === 'local' || restore !== undefined) this.begin(bootstrap)
      else this.ports.onRefused(new ConfigurationError('bootstrap', option, rule))
    })
  }

  /** Called with a bootstrap record that this server has computed itself. */
  begin(bootstrap: BootstrapRecord): void {
    if (this.isComplete || this.isStoring || this.timer !== undefined) return
    if (bootstrap.restoredAtIndex === undefined) return this.complete(bootstrap)

    this.runAfter(restoreTime, () => {
      // Persist the restored cluster's start index before announcing it: after a crash, this server would compute another.
      this.isStoring = true
      this.ports.store(bootstrap, () => this.complete(bootstrap))
    })
  }

  /** Called with the bootstrap record that a member of an existing cluster has sent. */
  adopt(bootstrap: BootstrapRecord): void {
    this.stop()
    if (!this.isStoring) this.complete(bootstrap)
  }

  stop(): void {
    this.timer?.cancel()
  }

  /**
   * A second hello may be handled while the record for the first one is still being computed: Deno runs promise callbacks inside
   * its first `createHash`. Both then arrive here, and a second Raft node must not be started on the same directory.
   */
  private complete(bootstrap: BootstrapRecord): void {
    if (this.isComplete) return

    this.isComplete = true
    this.ports.complete(bootstrap)
  }

  private runAfter(millis: number, step: () => void): void {
    const { context } = this.options
    this.timer = context.timer(context.monotonic() + millis, () => {
      this.timer = undefined
      step()
    })
  }
}
