import { createHash } from 'node:crypto'
import type { ResourceType } from '@copycat/core'
import { type OperationResult, recordSession } from '@copycat/protocol/wire'
import type { BlockKind } from '@copycat/raft-types'
import { ReplicatedState } from '@copycat/replicated-state'
import { ResourceManager } from '@copycat/resource-manager'
import type { StateMachineHost } from '@copycat/state-machine/runtime'
import { CopycatError, type SessionId, silentLogger, SystemContext } from '@copycat/utils'
import { applyEntry, type StoredEntry } from './checked-in-log.ts'

/** What applying an entry led to. */
export interface Observation {
  readonly hash: number
  /** A digest of what the state hash leaves out: the result, the events, changes to sessions, and the use of quotas. */
  readonly effects: string
}

/** Remembers the events that its resources publish. */
class ObservedManager extends ResourceManager {
  events: { session: SessionId; event: Uint8Array }[] = []

  override attach(host: StateMachineHost): void {
    super.attach({
      ...host,
      publish: (session, event) => {
        this.events.push({ session, event })
        host.publish(session, event)
      },
    })
  }
}

/** The replicated state of a member. Recordings hold its observations, so what it observes must never change. */
export class ObservedMember {
  readonly manager: ObservedManager
  readonly state: ReplicatedState

  /** @param snapshot from {@link takeSnapshot}. */
  constructor(types: readonly ResourceType[], snapshot?: readonly string[]) {
    this.manager = new ObservedManager(types)
    this.state = new ReplicatedState(this.manager, { memberId: 1, context: new SystemContext(), logger: silentLogger })

    if (snapshot !== undefined) this.state.install(snapshot.map((chunk) => new Uint8Array(Buffer.from(chunk, 'base64'))))
  }

  /** The chunks of a snapshot, in base64. */
  takeSnapshot(): string[] {
    return Array.from(this.state.snapshot(), (chunk) => Buffer.from(chunk).toString('base64'))
  }

  apply(entry: StoredEntry): Observation {
    const { state, manager } = this
    manager.events = []
    applyEntry(state, entry)

    const digest = createHash('sha256')
    const { total } = state.sessions.accounts
    digest.update(`${state.nextDue} ${total.events}`)

    // The message of a rejected command may be reworded, so neither its text nor its size counts.
    const result = this.lastResultOf(senderOf(entry))
    if (CopycatError.is(result)) digest.update(`${result.code} ${result.outcome}`)
    else digest.update(`${total.results}`).update(typeof result === 'string' ? Buffer.from(result, 'latin1') : (result ?? ''))

    for (const { session, event } of manager.events) digest.update(`${session}`).update(event)
    for (const { type } of state.takeSessionChanges()) digest.update(type)

    return { hash: state.hash().hash, effects: digest.digest('hex').slice(0, 4) }
  }

  /** The result of a session's latest command, until its client acknowledges it. */
  lastResultOf(id: SessionId): OperationResult {
    const session = this.state.sessions.get(id)
    if (session === undefined || session.resultCount === 0) return undefined
    return session.resultOf(session.lastSequence)
  }
}

/** The session that sent a command, or 0 for any other entry. */
function senderOf(entry: StoredEntry): SessionId {
  const [kind, , body] = entry.split(' ') as [BlockKind, string, string]
  if (kind !== 'commands') return 0

  const header = new Uint8Array(Buffer.from(body.slice(0, 32), 'base64'))
  return recordSession(new DataView(header.buffer), 0)
}
