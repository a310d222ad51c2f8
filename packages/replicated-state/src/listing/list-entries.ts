import type { ClientOrigin } from '@copycat/protocol'
import { originText } from '@copycat/protocol/internal'
import { decodeError, isRefused, payloadStart, recordEnd, recordSequence, recordSession } from '@copycat/protocol/wire'
import type { Block, BlockKind, Configuration } from '@copycat/raft-types'
import { firstRevision, type LogIndex, type SessionId, type Term } from '@copycat/utils'
import { decodeClockChange } from '../entries/clock-change.ts'
import { decodeConfiguration } from '../entries/configuration.ts'
import { decodeControlRecord } from '../entries/control-record.ts'
import { hasAlarms } from '../entries/quota-alarms.ts'
import { decodeSessionRecord, type SessionRecord } from '../entries/session-record.ts'

/** An entry of the log, described so that an operator can read it. */
export interface ListedEntry {
  readonly index: LogIndex
  readonly term: Term
  /** Logged time. `LogDates` converts it to a date. */
  readonly time: number
  readonly kind: BlockKind
  /** The session that sent the command, or that the entry changes. */
  readonly session?: SessionId
  /** Only for an entry that registers a session: the client that opened it. */
  readonly origin?: ClientOrigin
  /** Bytes of the entry in the log. */
  readonly bytes: number
  /** A description of what the entry does. */
  readonly text: string
}

/** Describes the command at `index`, or returns `''` if it is unknown. The bytes are a view, and must not be kept. */
export type DescribeCommand = (command: Uint8Array, index: LogIndex) => string

/** The entries of a block, in order. They are copies: the block need not be kept. */
export function* listEntries(block: Block, describe: DescribeCommand = () => ''): IterableIterator<ListedEntry> {
  const { kind, firstIndex, count, term, time, body } = block
  const view = new DataView(body.buffer, body.byteOffset, body.length)

  let offset = 0
  for (let index = firstIndex; index < firstIndex + count; index++) {
    const entry = { index, term, time, kind }
    if (kind === 'commands' || kind === 'session') {
      const end = recordEnd(view, offset)
      const described =
        kind === 'commands'
          ? commandAt(body, view, offset, end, (command) => describe(command, index))
          : sessionChange(decodeSessionRecord(body, view, offset), index)
      yield { ...entry, ...described, bytes: end - offset }
      offset = end
    } else {
      yield { ...entry, bytes: body.length, text: blockText(block) }
    }
  }
}

/** Describes a block whose body is not a list of records. */
function blockText(block: Block): string {
  if (block.kind === 'control') return controlText(block.body)
  if (block.kind === 'configuration') return membersText(decodeConfiguration(block.body))
  if (block.kind === 'noop') return 'a new leader takes over'
  return tickText(block)
}

function tickText(block: Block): string {
  const change = decodeClockChange(block)
  return change === undefined ? 'timers' : `the time of day moves by ${((change.to - change.from) / 1_000).toFixed(1)} s`
}

function commandAt(
  body: Uint8Array,
  view: DataView,
  offset: number,
  end: number,
  describe: (command: Uint8Array) => string,
): Pick<ListedEntry, 'session' | 'text'> {
  const session = recordSession(view, offset)
  const text = `command ${recordSequence(view, offset)}`
  const payload = body.subarray(payloadStart(body, offset), end)
  if (isRefused(body, offset)) return { session, text: `${text}, rejected: ${decodeError(payload).message}` }

  const operation = describe(payload)
  return { session, text: operation === '' ? text : `${operation} (${text})` }
}

function sessionChange(record: SessionRecord, index: LogIndex): Pick<ListedEntry, 'session' | 'origin' | 'text'> {
  switch (record.kind) {
    case 'register':
      return {
        session: index,
        origin: record.origin,
        text: `begins${record.replaces === 0 ? '' : ` in place of ${record.replaces}`}: ${originText(record.origin)}`,
      }
    case 'keepAlive':
      return { session: record.session, text: `has results up to ${record.acknowledgedSequence}` }
    case 'unregister':
      return { session: record.session, text: 'is closed by its client' }
    case 'expire':
      return { session: record.session, text: 'expires' }
    case 'end':
      return { session: record.session, text: 'is ended by an operator' }
    case 'disconnect':
      return { session: record.session, text: 'loses its connection' }
    case 'reconnect':
      return { session: record.session, text: 'is connected again' }
  }
}

function controlText(body: Uint8Array): string {
  const record = decodeControlRecord(body)
  if (record === undefined) return 'an entry of a newer release'
  if (record.kind === 'alarms') return hasAlarms(record.alarms) ? 'the quota alarms change' : 'all quota alarms end'
  if (record.kind === 'downtime') return `the cluster was off for ${(record.millis / 1_000).toFixed(1)} s`
  if (record.kind === 'stateHash') return "a hash of the leader's state"

  const raised = [...record.active].filter(([, { revision }]) => revision > firstRevision)
  return ['active operations', ...raised.map(([type, { revision }]) => `revision ${revision} of ${type}`)].join(', ')
}

function membersText({ servers, isJoint = false }: Configuration): string {
  const members = servers.map(({ id, role, targetRole }) => {
    const words = [id, role === 'learner' ? 'learner' : '', targetRole === undefined ? '' : `becomes ${targetRole}`]
    return words.filter(Boolean).join(' ')
  })
  return `members ${members.join(', ')}${isJoint ? ' (joint consensus)' : ''}`
}
