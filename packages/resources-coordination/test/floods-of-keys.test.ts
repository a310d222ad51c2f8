// @module-tag heavy
import { StateMachineTester } from '@copycat/executor/testing'
import { numRuns } from '@copycat/resource-manager/test/worlds'
import { memoryOf } from '@copycat/state-machine'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { LocalCounter } from '../src/rate/local-counter.ts'
import { SharedCounters } from '../src/rate/shared-counters.ts'
import type { Slot } from '../src/rate/slots.ts'
import { ResetKey, TakeTokens, type TokenRequest } from '../src/rate/token-operations.ts'
import { TokenStateMachine } from '../src/rate/token-state-machine.ts'

const request = { name: 'logins', max: 5, duration: 60_000, life: 100, least: 1, needed: 5, wanted: 0 }

/** Ada has used up her tokens. Then a flood has used up those of four times as many keys as the limiter has room for. */
function afterFlood() {
  const machine = new TokenStateMachine()
  const tester = new StateMachineTester(machine)
  const session = tester.register()
  const bytes = (): number => memoryOf(Reflect.get(machine, 'table')) + memoryOf(Reflect.get(machine, 'counters'))

  /** Asks for all five tokens of a key, and returns how many it gets. */
  const take = (key: string, changes: Partial<TokenRequest> = {}): number => {
    const response = session.submit(new TakeTokens({ ...request, key, ...changes }))
    return 'tokens' in response ? response.tokens : 0
  }

  take('ada')
  for (let key = 0; key < 1_500; key++) take(`early ${key}`)
  const bytesAtAlarm = bytes()
  tester.isOverQuota = true
  for (let key = 0; key < 4_500; key++) take(`late ${key}`)

  return { machine, tester, session, take, bytes, bytesAtAlarm }
}

const users = Array.from({ length: 200 }, (_, user) => `user ${user}`)

describe('a flood of keys', () => {
  it('gives no key its tokens back, also after a restart', () => {
    const { tester, take } = afterFlood()
    const copy = new StateMachineTester(new TokenStateMachine(), { snapshot: tester.snapshot() })

    expect(take('ada')).toBe(0)
    expect(users.filter((_, key) => take(`early ${key}`) > 0)).toEqual([])
    expect(copy.register().submit(new TakeTokens({ ...request, key: 'ada' }))).toMatchObject({ remaining: 0 })
  })

  it('lets most new users in, and all users of another limit', () => {
    const { take } = afterFlood()

    expect(users.filter((user) => take(user) === 5).length).toBeGreaterThan(180)
    expect(users.filter((user) => take(user, { name: 'sms' }) < 5)).toEqual([])
  })

  it('does not grow the state, and leaves nothing behind', () => {
    const { machine, tester, take, bytes, bytesAtAlarm } = afterFlood()
    expect(bytes()).toBeLessThanOrEqual(bytesAtAlarm)

    tester.advance(1.25 * request.duration + request.life)
    for (let slice = 0; slice < 5; slice++) tester.advance(1_000)

    expect(memoryOf(Reflect.get(machine, 'counters'))).toBe(0)
    expect(take('ada')).toBe(5)
  })

  it('does not keep a key from being reset', () => {
    const { session, take } = afterFlood()
    take('ada')

    session.submit(new ResetKey({ name: 'logins', key: 'ada' }))

    expect([take('ada'), take('ada')]).toEqual([5, 0])
  })

  it('gives no key its tokens back while an instance counts by itself', () => {
    const counter = new LocalCounter(request)
    counter.take('ada', 5, 0)

    for (let key = 0; key < 11_000; key++) counter.take(`${key}`.padEnd(1_000), 1, 1)
    expect(counter.take('ada', 1, 2).allowed).toBe(false)

    counter.reset('ada', 3)
    expect(counter.take('ada', 5, 4).allowed).toBe(true)
  })
})

it('shared counters never report fewer tokens in use than a key has, whatever the windows', async () => {
  const slot = fc.tuple(fc.integer({ min: 1, max: 5_000 }), fc.oneof(fc.nat(9), fc.nat(2 ** 30)))
  const eviction = fc.record({ slots: fc.array(slot, { maxLength: 8 }), duration: fc.constantFrom(1, 100, 999) })
  const inUse = (slots: readonly Slot[], now: number): number =>
    slots.reduce((sum, [backAt, tokens]) => sum + (backAt > now ? tokens : 0), 0)

  const property = fc.property(fc.array(eviction, { maxLength: 60, size: 'max' }), fc.nat(5_000), (evictions, now) => {
    const counters = new SharedCounters()
    for (const [key, { slots, duration }] of evictions.entries()) counters.add('', `${key}`, slots, { id: '', duration, keys: 1 })
    counters.expire('', now, () => true)

    for (const [key, { slots }] of evictions.entries())
      expect(inUse(counters.slotsOf('', `${key}`, now), now)).toBeGreaterThanOrEqual(inUse(slots, now))
  })

  await fc.assert(property, { numRuns })
})
