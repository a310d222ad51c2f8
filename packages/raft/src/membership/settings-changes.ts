import { IndeterminateError, type Member, NotLeaderError } from '@copycat/protocol'
import { limitsOf } from '@copycat/replicated-state'
import type { Address } from '@copycat/transport'
import { type ClientLimits, ConfigurationError, type CopycatError, type LogIndex, type MemberId } from '@copycat/utils'
import type { ClusterLimits, ClusterSettings } from '@copycat/raft-types'
import type { Peers } from '../peers/peers.ts'
import type { Driver } from '../replication/driver.ts'
import { checkFitsMessages } from '../wire/raft-message.ts'
import { assignId } from './assigned-ids.ts'

/** The most clients that can have individual limits. The list is repeated in every configuration entry. */
const maxLimitedClients = 250

/** Changes cluster-wide settings (limits, lease reads, assigned ids) on the leader. Each change is a configuration entry. */
export class SettingsChanges {
  private readonly driver: Driver
  private readonly peers: Pick<Peers, 'maxMessageBytes'>
  /** The limits in this server's options. They are used only if no earlier leader has logged any. */
  private readonly limits: ClusterLimits
  /** Callbacks for the configurations that are logged but not applied, by index. */
  private readonly waiting = new Map<LogIndex, (error?: CopycatError) => void>()
  private isLeading = false

  constructor(driver: Driver, peers: Pick<Peers, 'maxMessageBytes'>, options: ClusterLimits) {
    this.driver = driver
    this.peers = peers
    this.limits = limitsOf(options)
  }

  /** Called when this leader starts to serve. The cluster's first leader logs the limits before any command. */
  start(): void {
    this.isLeading = true
    // If leadership is lost before this is committed, the next leader logs the limits.
    if (this.driver.core.configuration.settings.limits === undefined) this.setLimits({}).catch(() => undefined)
  }

  /** Called when leadership is lost. Waiting changes fail with an unknown outcome: the next leader may still commit them. */
  stop(): void {
    this.isLeading = false

    const waiting = [...this.waiting.values()]
    this.waiting.clear()
    for (const settle of waiting)
      settle(new IndeterminateError('leadership was lost before the configuration was known to be committed'))
  }

  /** Entries up to `index` were applied here. */
  handleApplied(index: LogIndex): void {
    for (const [entryIndex, settle] of this.waiting) {
      if (entryIndex > index) break
      this.waiting.delete(entryIndex)
      settle()
    }
  }

  /** Enables or disables lease reads. Resolves when the new configuration is applied here. */
  setLeaseReads(isOn: boolean): Promise<void> {
    return this.change({ leases: isOn })
  }

  /**
   * Changes some of the cluster's limits. Resolves when the new configuration entry is applied here.
   * @throws {ConfigurationError}
   */
  setLimits(limits: Partial<ClusterLimits>): Promise<void> {
    if (limits.maxEntrySize !== undefined) checkFitsMessages(limits.maxEntrySize, this.peers.maxMessageBytes)
    return this.change({ limits: { ...(this.driver.core.configuration.settings.limits ?? this.limits), ...limits } })
  }

  /**
   * Changes some limits of one client; `null` removes that limit. Resolves like {@link setLimits}.
   * @throws {ConfigurationError}
   */
  setClientLimits(client: string, changes: Partial<Record<keyof ClientLimits, number | null>>): Promise<void> {
    const clients = new Map(this.driver.core.configuration.settings.limitedClients)
    const limits = Object.entries({ ...clients.get(client), ...changes }).filter(([, limit]) => limit !== null)
    if (limits.length === 0) clients.delete(client)
    else clients.set(client, Object.fromEntries(limits))

    if (clients.size > maxLimitedClients)
      throw new ConfigurationError(
        'client',
        client,
        `cannot be given limits: ${maxLimitedClients} clients already have their own, which is the maximum`,
      )

    return this.change({ limitedClients: [...clients] })
  }

  /**
   * Assigns an id to an empty machine. It is logged even if nothing changes, because only a commit shows that this leader's
   * configuration is current. Resolves like {@link setLimits}.
   */
  async assignId(address: Address, members: readonly Member[]): Promise<MemberId> {
    const { id, assignedIds } = assignId(this.driver.core.configuration, members, address)
    await this.change({ assignedIds })
    return id
  }

  private change(settings: Partial<ClusterSettings>): Promise<void> {
    return new Promise((resolve, reject) => {
      if (!this.isLeading) throw new NotLeaderError(undefined)

      this.driver.configure({ type: 'configure', settings }, (index) => {
        if (typeof index === 'string') {
          reject(new NotLeaderError(undefined))
          return
        }

        this.waiting.set(index, (error) => {
          if (error === undefined) resolve()
          else reject(error)
        })
      })
    })
  }
}
