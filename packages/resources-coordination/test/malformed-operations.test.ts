import { StateMachineTester } from '@copycat/executor/testing'
import {
  checkMalformedOperations,
  type MalformedOperations,
  rawOperation,
  Subscribe,
  Unsubscribe,
} from '@copycat/resource-manager/testing'
import type { StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { Arrive, BarrierState, HasArrived, LeaveBarrier, SetParties } from '../src/distributed-barrier.ts'
import { AwaitOpen, CountDown, GetCount, LeaveLatch, TrySetCount } from '../src/distributed-count-down-latch.ts'
import { Join, Leave, Members } from '../src/distributed-group.ts'
import { Publish } from '../src/distributed-topic.ts'
import { Acquire, AddPermits, Holders, Permits, Release, SetPermits, WaitOver } from '../src/permits/permit-operations.ts'
import {
  DistributedBarrier,
  DistributedCountDownLatch,
  DistributedGroup,
  DistributedLeaderElection,
  DistributedLock,
  DistributedRateLimiter,
  DistributedReadWriteLock,
  DistributedSemaphore,
  DistributedTopic,
} from '../src/index.ts'
import { ExpireCounters, ExpireKeys, ResetKey, ReturnTokens, TakeTokens } from '../src/rate/token-operations.ts'

const huge = Number.MAX_SAFE_INTEGER
const forever = -1
const unknownRequest = 77

const tokens = { name: 'n', key: 'k', max: 2, duration: 1_000, life: 100, least: 2, needed: 2, wanted: 0 }

const tooManyBytes = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f]

const permitOperations = (
  create: () => StateMachine,
  { most, resizable }: { most: number; resizable: boolean },
): MalformedOperations => ({
  create,
  before: [
    ...(resizable ? [new SetPermits({ permits: 2, ifUnset: true })] : []),
    new Acquire({ request: 1, permits: resizable ? 2 : most, wait: forever, data: '' }),
    new Acquire({ request: 2, permits: 1, wait: forever, data: '' }),
  ],
  refused: {
    'no permits': new Acquire({ request: 9, permits: 0, wait: forever, data: '' }),
    'more permits than there can be': new Acquire({ request: 9, permits: most + 1, wait: forever, data: '' }),
    'an enormous number of permits': new Acquire({ request: 9, permits: huge, wait: forever, data: '' }),
    'an enormous wait': new Acquire({ request: 9, permits: 1, wait: huge - 1, data: '' }),
    'a number beyond 2^53': rawOperation(new Acquire({ request: 9, permits: 1, wait: 0, data: '' }), ...tooManyBytes),
    'a request that is cut short': rawOperation(new Acquire({ request: 9, permits: 1, wait: 0, data: '' }), 1),
    "the end of another client's wait": new WaitOver(4),
    ...(resizable
      ? {
          'fewer permits than none': new AddPermits(-3),
          'an enormous change': new AddPermits(huge),
          'an enormous total': new SetPermits({ permits: huge, ifUnset: false }),
          'a first number below one': new SetPermits({ permits: 0, ifUnset: true }),
        }
      : { 'other permits': new AddPermits(1), 'first permits': new SetPermits({ permits: 1, ifUnset: true }) }),
  },
  noOps: [new Release(unknownRequest), new Release(huge)],
  probe: resizable ? new Permits('') : new Holders(''),
})

const cases: Readonly<Record<string, MalformedOperations>> = {
  'a lock': permitOperations(() => DistributedLock.stateMachine(), { most: 1, resizable: false }),
  'a read-write lock': permitOperations(() => DistributedReadWriteLock.stateMachine(), { most: 2 ** 32, resizable: false }),
  'an election': permitOperations(() => DistributedLeaderElection.stateMachine(), { most: 1, resizable: false }),
  'a semaphore': permitOperations(() => DistributedSemaphore.stateMachine(), { most: 2 ** 31, resizable: true }),
  'a barrier': {
    create: () => DistributedBarrier.stateMachine(),
    before: [new SetParties({ parties: 3, ifUnset: true }), new Arrive(1)],
    refused: {
      'no parties': new SetParties({ parties: 0, ifUnset: false }),
      'left-over bytes': rawOperation(new Arrive(1), 1, 1),
      'no request': rawOperation(new Arrive(1)),
    },
    noOps: [new LeaveBarrier(unknownRequest), new HasArrived(huge), new SetParties({ parties: huge, ifUnset: true })],
    probe: new BarrierState(),
  },
  'a latch': {
    create: () => DistributedCountDownLatch.stateMachine(),
    before: [new TrySetCount(2), new AwaitOpen(1)],
    refused: { 'no count': new TrySetCount(0), 'a negative count': rawOperation(new TrySetCount(1), ...tooManyBytes) },
    noOps: [new LeaveLatch(unknownRequest), new TrySetCount(huge)],
    probe: new GetCount(),
  },
  'a group': {
    create: () => DistributedGroup.stateMachine(),
    before: [new Join({ request: 1, metadata: new Uint8Array(1) })],
    refused: { 'metadata that is cut short': rawOperation(new Join({ request: 1, metadata: new Uint8Array() }), 1, 200, 1) },
    noOps: [new Leave(unknownRequest), new Unsubscribe(huge)],
    probe: new Members(),
  },
  'a rate limiter': {
    create: () => DistributedRateLimiter.stateMachine(),
    before: [new TakeTokens(tokens)],
    refused: {
      'no tokens': new TakeTokens({ ...tokens, least: 0 }),
      'more tokens than the limit has': new TakeTokens({ ...tokens, least: 3, needed: 3 }),
      'a window without length': new TakeTokens({ ...tokens, duration: 0 }),
      'a window without end': new TakeTokens({ ...tokens, duration: huge }),
      'a block without end': new TakeTokens({ ...tokens, life: huge }),
      'a key that is too long': new TakeTokens({ ...tokens, key: 'k'.repeat(1_025) }),
      'the timer of shared counters': new ExpireCounters('n'),
      'the timer of a limit': new ExpireKeys('k'),
      'a key that is cut short': rawOperation(new ResetKey({ name: 'n', key: 'k' }), 9, 1),
    },
    noOps: [
      new ResetKey({ name: 'n', key: 'other' }),
      new ReturnTokens({ name: 'n', key: 'k', tokens: huge, index: 0, backAt: 0 }),
    ],
    probe: new ResetKey({ name: 'n', key: 'other' }),
  },
  'a topic': {
    create: () => DistributedTopic.stateMachine(),
    before: [new Subscribe({ id: 1, topic: '' })],
    refused: { 'a subscription that is cut short': rawOperation(new Subscribe({ id: 1, topic: '' }), 1, 100) },
    noOps: [new Unsubscribe(unknownRequest)],
    probe: new Publish(Uint8Array.of(1)),
  },
}

describe('Malformed operations of other software', () => {
  it.each(Object.keys(cases))('are refused by %s with a clear error, and change nothing on any server', (name) => {
    checkMalformedOperations(cases[name]!)
  })

  it('cannot end the wait of another client, which then gets its turn', () => {
    const tester = new StateMachineTester(DistributedLock.stateMachine())
    const holder = tester.register()
    const waiting = tester.register()
    const hostile = tester.register()
    holder.submit(new Acquire({ request: 1, permits: 1, wait: forever, data: '' }))
    const answer = waiting.submit(new Acquire({ request: 1, permits: 1, wait: 60_000, data: '' }))
    // The answer to a request that has to wait is twice its token.
    const token = answer! / 2

    expect(() => hostile.submit(new WaitOver(token))).toThrow('clients cannot send')

    holder.submit(new Release(1))
    expect(waiting.events).toMatchObject([['waitEnded', { request: 1, token }]])
  })
})

it('A count down below 0 stays at 0', () => {
  const session = new StateMachineTester(DistributedCountDownLatch.stateMachine()).register()

  expect(session.submit(new CountDown())).toBe(0)
  expect(session.submit(new GetCount())).toBe(0)
})
