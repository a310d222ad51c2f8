import type { RaftCore } from '@copycat/consensus'
import { latin1FromBytes } from '@copycat/buffer/internal'
import { recordEnd, recordSession } from '@copycat/protocol/wire'
import { decodeSessionRecord } from '@copycat/replicated-state/test/white-box'
import type { SessionRecord } from '@copycat/replicated-state'
import type { Block } from '@copycat/raft-types'
import type { LogIndex, SessionId } from '@copycat/utils'
import type { CheckPorts } from './check-ports.ts'
import { hasMajority } from './majority.ts'
import type { ServerView } from './server-view.ts'

/**
 * Checks `session-cleanup` and `session-lease`: the end of a session removes everything that belonged to it, and no session
 * expires while it is renewed in time.
 */
export class SessionChecks {
  private readonly ports: CheckPorts
  /** For each open session, the last committed entry that renewed it. */
  private readonly renewals = new Map<SessionId, LogIndex>()
  /** The latest session that each client has registered. */
  private readonly byClient = new Map<string, SessionId>()
  /** The sessions that each entry ended, by its index. */
  private readonly ends = new Map<LogIndex, readonly SessionId[]>()
  private readonly endedByOperator = new Set<SessionId>()
  private trackedThrough: LogIndex = 0

  constructor(ports: CheckPorts) {
    this.ports = ports
  }

  /**
   * A leader that was paused must not end sessions until it has heard from another server. Requests that clients sent during the
   * pause may still wait in its sockets. One exception: a leader that waits for an entry to be applied may still use what it had
   * confirmed before the pause.
   */
  persisting(view: ServerView, blocks: readonly Block[]): void {
    for (const block of blocks) this.noteOperator(block)
    const { resumedAt } = view.server.process

    // Check only leaders: a follower just copies their decisions. Ask the core, because `view.role` is from before this event.
    if (view.core?.role !== 'leader' || !view.isUpToDate || decidesAlone(view.core)) return

    const lastHeardAt = Math.max(0, ...view.heard.values())
    if (lastHeardAt >= resumedAt) return

    for (const block of blocks) {
      for (const [index, record] of sessionRecords(block)) {
        if (record.kind === 'expire')
          this.ports.fail(
            'session-lease',
            `member ${view.server.id} ends session ${record.session} at ${index}, but has heard no server since its pause`,
          )
      }
    }
  }

  /**
   * Records the sessions that an operator ends in this block. They count once logged, because a server may notify the client and
   * then stop before it reports the entry as applied.
   */
  private noteOperator(block: Block): void {
    for (const [, record] of sessionRecords(block)) if (record.kind === 'end') this.endedByOperator.add(record.session)
  }

  /**
   * Whether the log has an entry by which an operator ended this session. The client of such a session need not have been silent.
   */
  wasEndedByOperator(session: SessionId): boolean {
    return this.endedByOperator.has(session)
  }

  /**
   * Tracks the session entries that a server has applied. An expiry is void if the session was renewed after the renewal it
   * names.
   */
  applied(view: ServerView, block: Block, last: LogIndex): void {
    if (last > this.trackedThrough) {
      if (block.kind === 'commands') this.trackRenewals(block, last)
      else {
        for (const [index, record] of sessionRecords(block))
          if (index > this.trackedThrough && index <= last) this.trackRecord(view, index, record)
      }
      this.trackedThrough = last
    }

    if (block.kind !== 'session') return
    for (let index = block.firstIndex; index <= last; index++) {
      for (const session of this.ends.get(index) ?? []) this.checkSameEnd(view, session, index)
    }
  }

  /** Checks that every server ends the session at the same log entry, neither before nor after it. */
  private checkSameEnd(view: ServerView, session: SessionId, index: LogIndex): void {
    const { machine } = view
    const { id } = view.server
    if (machine?.hasSession?.(session) === true)
      this.ports.fail('session-cleanup', `session ${session} ended at ${index}, but what belonged to it is still there`)
    if (machine?.endOf === undefined) return

    const at = machine.endOf(session)
    if (at !== index)
      this.ports.fail(
        'session-cleanup',
        `session ${session} ended at ${index}, but ${at === undefined ? 'not' : `at ${at}`} on member ${id}`,
      )
  }

  private trackRecord(view: ServerView, index: LogIndex, record: SessionRecord): void {
    if (record.kind === 'disconnect' || record.kind === 'reconnect') return
    if (record.kind === 'register') this.trackRegistration(record, index)
    else if (record.kind === 'keepAlive') this.renew(record.session, index)
    else if (record.kind === 'expire' && (this.renewals.get(record.session) ?? 0) > record.lastRenewal)
      this.checkSurvival(view, record, index)
    else {
      if (record.kind === 'expire') this.checkExpiry(record.session, index)
      this.trackEnd(record.session, index)
    }
  }

  /** Tracks a registration. A client that registers again while its session is open gets the same session, which renews it. */
  private trackRegistration({ client, replaces }: Extract<SessionRecord, { kind: 'register' }>, index: LogIndex): void {
    const key = latin1FromBytes(client)
    const known = this.byClient.get(key)
    if (known !== undefined && this.renewals.has(known)) this.renewals.set(known, index)
    else {
      this.trackEnd(replaces, index)
      this.renewals.set(index, index)
      this.byClient.set(key, index)
    }
  }

  private trackEnd(session: SessionId, index: LogIndex): void {
    if (this.renewals.delete(session)) this.ends.set(index, [...(this.ends.get(index) ?? []), session])
  }

  private checkSurvival(
    view: ServerView,
    { session, lastRenewal }: Extract<SessionRecord, { kind: 'expire' }>,
    index: LogIndex,
  ): void {
    if (view.machine?.hasSession?.(session) !== false) return
    this.ports.fail(
      'session-lease',
      `session ${session} expired at ${index} for lack of a renewal after ${lastRenewal}, `
        + `but entry ${this.renewals.get(session)} had renewed it`,
    )
  }

  /**
   * Checks that no client still relies on an expiring session, because another client may now get what it held, such as a lock.
   */
  private checkExpiry(session: SessionId, index: LogIndex): void {
    const client = this.renewals.has(session) ? this.ports.clientRelyingOn(session) : undefined
    if (client !== undefined)
      this.ports.fail('session-lease', `session ${session} was ended at ${index}, but ${client} still relies on it`)
  }

  private trackRenewals({ body, firstIndex }: Block, last: LogIndex): void {
    const view = new DataView(body.buffer, body.byteOffset, body.length)
    let at = 0
    for (let index = firstIndex; index <= last; index++) {
      if (index > this.trackedThrough) this.renew(recordSession(view, at), index)
      at = recordEnd(view, at)
    }
  }

  private renew(session: SessionId, index: LogIndex): void {
    if (this.renewals.has(session)) this.renewals.set(session, index)
  }
}

/** The session records in a block, with their log indexes. A block of another kind has none. */
function* sessionRecords({ kind, body, firstIndex, count }: Block): Iterable<readonly [LogIndex, SessionRecord]> {
  if (kind !== 'session') return

  const view = new DataView(body.buffer, body.byteOffset, body.length)
  let at = 0
  for (let entry = 0; entry < count; entry++) {
    yield [firstIndex + entry, decodeSessionRecord(body, view, at)]
    at = recordEnd(view, at)
  }
}

function decidesAlone({ configuration, incarnation }: RaftCore): boolean {
  return hasMajority(configuration, (voter) => voter.incarnation === incarnation)
}
