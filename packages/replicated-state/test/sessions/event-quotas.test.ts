import { HeapBuffer } from '@copycat/buffer'
import { SessionCapture } from '../../src/sessions/session-capture.ts'
import { runToEnd } from '@copycat/state-machine'
import { noClockOffset } from '@copycat/state-machine/runtime'
import { describe, expect, it } from 'vitest'
import { defaultLimits } from '../../src/entries/cluster-limits.ts'
import { Account, ClientAccounts } from '../../src/sessions/client-accounts.ts'
import { EventQuotas } from '../../src/sessions/event-quotas.ts'
import { eventOverhead } from '../../src/sessions/session-events.ts'
import { Session } from '../../src/sessions/session.ts'
import { readState, writeState } from '../../src/snapshot-format.ts'

const limits = { ...defaultLimits, maxUnacknowledgedBytes: 1_000_000 }
const length = 50_000

function open(revision: number) {
  const accounts = new ClientAccounts(limits)
  const quotas = new EventQuotas(accounts, { limits, control: { revision } })
  const sessions = Array.from({ length: 20 }, (_, id) => new Session(id + 1, `client ${id}`, 5_000))
  for (const session of sessions) session.countIn(accounts.open(''))

  const broadcast = (index: number, event = new Uint8Array(length)): void => {
    for (const session of sessions) quotas.publish(session, index, event, true)
  }
  return {
    accounts,
    quotas,
    sessions,
    broadcast,
    reached: () => sessions.filter(({ events }) => events!.lostThrough === 0).length,
  }
}

describe('an event for many sessions', () => {
  it('is charged to each of them at revision 1', () => {
    const { broadcast, reached } = open(1)

    broadcast(100)

    expect(reached()).toBeLessThan(5)
  })

  it('is charged once, until the last session has acknowledged it or ended', () => {
    const { accounts, sessions, broadcast, reached } = open(2)

    broadcast(100)
    expect(reached()).toBe(20)
    expect(accounts.total.events).toBe(length + 20 * eventOverhead)

    for (const session of sessions.slice(1)) session.acknowledgeEvents(100)
    expect(accounts.total.events).toBe(length + eventOverhead)

    sessions[0]!.countIn(new Account(''))
    expect(accounts.total.events).toBe(0)
  })

  it('stays within the budget when nobody acknowledges', () => {
    const { accounts, broadcast } = open(2)

    for (let index = 100; index < 200; index++) {
      broadcast(index)
      expect(accounts.total.events).toBeLessThanOrEqual(limits.maxUnacknowledgedBytes / 2)
    }
  })

  it('is in a snapshot once for each entry, and costs the same after a restart', () => {
    const { accounts, quotas, sessions, broadcast } = open(2)
    const event = new Uint8Array(length).fill(7)
    quotas.publish(sessions[3]!, 100, Uint8Array.of(1), false)
    broadcast(100, event)
    broadcast(101, event)
    const position = { lastApplied: 101, lastTime: 0, clockOffset: noClockOffset, restoredAtIndex: 0, hasCommands: true }

    const capture = new SessionCapture(sessions, [], () => undefined)
    const chunks = [...writeState({ ...position, configuration: undefined, control: new Uint8Array(0) }, capture, [])]
    const restored = runToEnd(readState(chunks)).sessions
    const restoredAccounts = new ClientAccounts(limits)
    for (const session of restored) session.countIn(restoredAccounts.open(''))

    expect(chunks.reduce((sum, chunk) => sum + chunk.length, 0)).toBeLessThan(2.1 * length)
    expect(restoredAccounts.total.events).toBe(accounts.total.events)
    expect(restored[3]!.events!.batchesAfter(0, Infinity)).toEqual(sessions[3]!.events!.batchesAfter(0, Infinity))
  })

  it('is in a record that revision 1 can step over, so that its code gets as far as reporting that it is outdated', () => {
    const position = { lastApplied: 100, lastTime: 0, clockOffset: noClockOffset, restoredAtIndex: 0, hasCommands: true }
    const snapshotOf = (sessions: Session[]): Uint8Array => {
      const capture = new SessionCapture(sessions, [], () => undefined)
      return writeState({ ...position, configuration: undefined, control: new Uint8Array(0) }, capture, []).next()
        .value as Uint8Array
    }
    const { sessions, broadcast } = open(2)
    broadcast(100, new Uint8Array(1_000))
    const chunk = snapshotOf([sessions[0]!])
    sessions[0]!.acknowledgeEvents(100)
    const input = HeapBuffer.wrap(chunk.subarray(snapshotOf([sessions[0]!]).length - 1))

    // Revision 1 reads the kind 4, two indexes, a count and that many byte strings, and then the kind 0 at the end.
    expect(input.readUint8()).toBe(4)
    input.readBytes(16)
    for (let count = input.readUint32(); count > 0; count--) input.readBytes(input.readUint32())
    expect([...input.readBytes(input.remaining)]).toEqual([0])
  })
})
