import { expect, it } from 'vitest'
import { ListenerBackpressure } from '../../src/flow-control/listener-backpressure.ts'

/** A leader with one listener, whose room and acknowledgements the test decides. */
function openLeader() {
  const leader = { now: 0, listener: 1, hasRoom: false, isLogFull: false, pending: undefined as number | undefined }
  const events = { lastIndex: 10, acknowledged: 0 }
  const state = {
    sessions: new Map([1, 2, 3].map((id) => [id, { id, events }])),
    eventQuotas: {
      loadOf: () => ({ count: 1, bytes: 1, chargedBytes: 1 }),
      hasRoom: () => leader.hasRoom,
      isFilledBy: () => leader.isLogFull,
    },
  }
  const backpressure = new ListenerBackpressure(state as never, {
    context: { monotonic: () => leader.now, timer: () => ({ cancel() {} }) },
    pendingAcknowledgement: () => leader.pending,
    resume() {},
  })

  const waits = (arrivedAt: number = leader.now): boolean =>
    backpressure.admit({ sessions: [leader.listener], count: 1, bytes: 1 }, arrivedAt, 9) === 'wait'

  /** Keeps the listener full for `millis`, after which it acknowledges everything. Returns for how long publishers waited. */
  const round = (millis: number): number => {
    let waited = 0
    leader.hasRoom = false
    events.lastIndex += 10
    for (const end = leader.now + millis; leader.now < end; leader.now += 10) if (waits()) waited += 10

    leader.hasRoom = true
    events.acknowledged = events.lastIndex
    waits()
    return waited
  }

  return { leader, events, waits, round }
}

it('a message waits for listeners until 400 ms after its arrival, and then only for the log', () => {
  const { leader, waits } = openLeader()

  expect(waits(-399)).toBe(true)
  expect(waits(-400)).toBe(false)

  leader.isLogFull = true
  expect(waits(-400)).toBe(true)
})

it('a listener that acknowledges quickly is waited for throughout a long burst', () => {
  const { round } = openLeader()

  for (let count = 0; count < 100; count++) expect(round(90)).toBe(90)
})

it('the waits for a slow listener add up, although it is empty after each', () => {
  const { round } = openLeader()

  expect([round(200), round(200), round(200), round(200)]).toEqual([200, 200, 150, 0])
})

it('after one slow listener, a publisher gives the next ones only their grace period', () => {
  const { leader, round } = openLeader()

  const waits = [1, 2, 3].map((listener) => {
    leader.listener = listener
    return round(350)
  })

  expect(waits[0]).toBe(350)
  expect(waits[1]! + waits[2]!).toBeLessThan(350)
})

it('a slow listener is waited for again once it has caught up', () => {
  const { leader, waits, round } = openLeader()
  round(1_000)

  leader.now += 300
  waits()

  expect(round(200)).toBe(200)
})

it('a silent listener is not waited for again, however rare the messages are', () => {
  const { leader, waits } = openLeader()
  while (waits()) leader.now += 50

  leader.now += 60_000

  expect(waits()).toBe(false)
})

it('a listener is not blamed for a slow log, nor for a pause of the leader', () => {
  const { leader, events, waits } = openLeader()
  waits()
  leader.now += 5_000
  expect(waits()).toBe(true)

  leader.pending = events.lastIndex
  for (let count = 0; count < 100; count++, leader.now += 50) expect(waits()).toBe(true)
})

it('a listener that has no room although it has acknowledged everything is left behind too', () => {
  const { leader, events, waits } = openLeader()
  events.acknowledged = events.lastIndex

  while (waits() && leader.now < 1_000) leader.now += 50

  expect(leader.now).toBe(350)
})
