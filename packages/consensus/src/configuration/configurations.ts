import { assert } from '@copycat/utils'
import type { Incarnation, LoggedConfiguration, Server } from '@copycat/raft-types'
import type { LogIndex, MemberId } from '@copycat/utils'

/** A member, and the incarnation with which it first connected. */
export interface KnownMember {
  readonly id: MemberId
  readonly incarnation: Incarnation
}

/**
 * The newest configuration that is known to be committed, and all later ones in the log. The last of them is the current one,
 * committed or not (§4.1).
 *
 * A server cannot wait for the commit before it uses a configuration: the leader would then not know when a majority has stopped
 * using the old one. But a new leader may remove an uncommitted entry, so the earlier configurations are kept to fall back on.
 */
export class Configurations {
  /** Sorted by index, and never empty. The first is committed; a new leader may still remove the others. */
  readonly #entries: LoggedConfiguration[]
  #mayLeasesBeOn = false

  /** @param entries sorted by index. Only the first counts as committed until {@link commitThrough} is called. */
  constructor(entries: readonly LoggedConfiguration[]) {
    assert(entries.length > 0, 'a cluster has a configuration')
    assert(
      entries.every(({ index }, position) => position === 0 || index > entries[position - 1]!.index),
      'configurations ascend along the log',
    )

    this.#entries = []
    for (const entry of entries) this.#push(entry)
  }

  /** The current configuration: the newest in the log, committed or not. */
  get newest(): LoggedConfiguration {
    return this.#entries.at(-1)!
  }

  /** The newest configuration that is known to be committed. */
  get committed(): LoggedConfiguration {
    return this.#entries[0]!
  }

  /**
   * Whether some leader may hold a lease that relies on this server. True if any of these configurations enables lease reads,
   * because each of them may be committed already.
   */
  get mayLeasesBeOn(): boolean {
    return this.#mayLeasesBeOn
  }

  /** Whether `incarnation` is a voter in the committed configuration, or in any later, uncommitted one. */
  everVotes(incarnation: Incarnation): boolean {
    return this.#entries.some(({ configuration: { servers } }) =>
      servers.some((server) => server.role === 'voter' && server.incarnation === incarnation),
    )
  }

  /** Whether `incarnation` is listed in the committed configuration, or in any later, uncommitted one. */
  lists(incarnation: Incarnation): boolean {
    return this.#entries.some(({ configuration: { servers } }) => servers.some((server) => server.incarnation === incarnation))
  }

  append(entry: LoggedConfiguration): void {
    assert(entry.index > this.newest.index, 'configurations ascend along the log')
    this.#push(entry)
  }

  /** Called when a snapshot replaces the log. `entry` becomes the only configuration, and is committed. */
  reset(entry: LoggedConfiguration): void {
    const known = this.newest.configuration.servers
    this.#entries.length = 0
    this.#entries.push(withKnown(entry, known))
    this.#updateLeases()
  }

  /**
   * Drops the configurations from `index` on.
   * @returns whether the current configuration has changed.
   */
  truncateFrom(index: LogIndex): boolean {
    const before = this.#entries.length
    while (this.#entries.length > 1 && this.newest.index >= index) this.#entries.pop()
    if (this.#entries.length === before) return false

    this.#updateLeases()
    return true
  }

  /**
   * Called when the entries up to `index` are committed. Drops the configurations that a newer committed one has superseded.
   * @returns whether any were dropped.
   */
  commitThrough(index: LogIndex): boolean {
    let older = 0
    while (older + 1 < this.#entries.length && this.#entries[older + 1]!.index <= index) older++
    if (older === 0) return false

    this.#entries.splice(0, older)
    this.#updateLeases()
    return true
  }

  /**
   * Fills in the incarnations of initial members that connected late.
   * @returns whether the current configuration has changed.
   */
  meet(members: readonly KnownMember[]): boolean {
    const before = this.newest
    this.#entries.forEach((entry, position) => {
      this.#entries[position] = withKnown(entry, members)
    })
    return this.newest !== before
  }

  /** Adds a configuration. Its leader may not know every initial member's incarnation, so those known here are filled in. */
  #push(entry: LoggedConfiguration): void {
    this.#entries.push(withKnown(entry, this.#entries.at(-1)?.configuration.servers ?? []))
    this.#updateLeases()
  }

  #updateLeases(): void {
    this.#mayLeasesBeOn = this.#entries.some(({ configuration }) => configuration.settings.leases)
  }
}

/** Returns `entry` with the missing incarnations of initial members filled in from `known`. */
function withKnown(entry: LoggedConfiguration, known: readonly KnownMember[]): LoggedConfiguration {
  const met = (server: Server): KnownMember | undefined =>
    server.incarnation === '' ? known.find(({ id, incarnation }) => id === server.id && incarnation !== '') : undefined

  const { index, configuration } = entry
  if (!configuration.servers.some((server) => met(server) !== undefined)) return entry

  const servers = configuration.servers.map((server) => ({
    ...server,
    incarnation: met(server)?.incarnation ?? server.incarnation,
  }))
  return { index, configuration: { ...configuration, servers } }
}
