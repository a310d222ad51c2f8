import type { LockInput, LockOutput, SemaphoreInput, SemaphoreOutput } from '../../src/index.ts'
import { call, done, ok, unknown } from './case.ts'
import type { Case } from './case.ts'

const acquire = (owner: string): LockInput => ({ type: 'acquire', owner })
const tryAcquire = (owner: string): LockInput => ({ type: 'tryAcquire', owner })

const release = (owner: string, token?: number): LockInput => ({
  type: 'release',
  owner,
  ...(token === undefined ? {} : { token }),
})

const holder: LockInput = { type: 'holder' }

export const lockCases: readonly Case<LockInput, LockOutput>[] = [
  {
    claim: 'a waiter gets the lock when it is released',
    verdict: 'linearizable',
    events: [
      done('a', acquire('a'), { token: 3 }),
      call('b', acquire('b')),
      done('c', tryAcquire('c'), null),
      done('a', release('a'), true),
      ok('b', { token: 8 }),
      done('c', holder, { owner: 'b', token: 8 }),
    ],
  },
  {
    claim: 'two owners hold the lock at the same time',
    verdict: 'illegal',
    blocked: 'acquire "b" -> token 4',
    events: [done('a', acquire('a'), { token: 3 }), done('b', acquire('b'), { token: 4 })],
  },
  {
    claim: 'a token is less than the previous one',
    verdict: 'illegal',
    blocked: 'acquire "b" -> token 2',
    events: [done('a', acquire('a'), { token: 3 }), done('a', release('a'), true), done('b', acquire('b'), { token: 2 })],
  },
  {
    claim: 'two acquisitions have the same token',
    verdict: 'illegal',
    blocked: 'acquire "b" -> token 3',
    events: [done('a', acquire('a'), { token: 3 }), done('a', release('a'), true), done('b', acquire('b'), { token: 3 })],
  },
  {
    claim: 'a free lock is refused',
    verdict: 'illegal',
    blocked: 'tryAcquire "a" -> not acquired',
    events: [done('a', tryAcquire('a'), null)],
  },
  {
    claim: 'a lock is released because the session of its owner may have expired',
    verdict: 'linearizable',
    events: [
      done('a', acquire('a'), { token: 3 }),
      call('service', release('a')),
      unknown('service'),
      done('b', acquire('b'), { token: 4 }),
      done('a', release('a'), false),
    ],
  },
  {
    claim: 'an acquisition of unknown outcome holds the lock',
    verdict: 'linearizable',
    events: [
      call('a', acquire('a')),
      unknown('a'),
      done('b', tryAcquire('b'), null),
      done('c', holder, { owner: 'a', token: 5 }),
    ],
  },
  {
    claim: 'an acquisition of unknown outcome has a larger token than the next one',
    verdict: 'illegal',
    blocked: 'acquire "b" -> token 4',
    events: [
      call('a', acquire('a')),
      unknown('a'),
      done('c', holder, { owner: 'a', token: 5 }),
      done('a2', release('a'), true),
      done('b', acquire('b'), { token: 4 }),
    ],
  },
  {
    claim: 'an old release of unknown outcome releases a later acquisition',
    verdict: 'illegal',
    blocked: 'acquire "b" -> token 5',
    events: [
      done('a', acquire('a'), { token: 3 }),
      call('a', release('a', 3)),
      unknown('a'),
      done('a', release('a', 3), true),
      done('a', acquire('a'), { token: 4 }),
      done('b', acquire('b'), { token: 5 }),
    ],
  },
  {
    claim: 'a client releases a lock that another client holds',
    verdict: 'illegal',
    events: [done('a', acquire('a'), { token: 3 }), done('b', release('b'), true)],
  },
]

const take = (owner: string, permits: number): SemaphoreInput => ({ type: 'acquire', owner, permits })
const tryTake = (owner: string, permits: number): SemaphoreInput => ({ type: 'tryAcquire', owner, permits })
const giveBack = (owner: string): SemaphoreInput => ({ type: 'release', owner })
const available: SemaphoreInput = { type: 'available' }

/** A semaphore with three permits. */
export const semaphoreCases: readonly Case<SemaphoreInput, SemaphoreOutput>[] = [
  {
    claim: 'a waiting client gets its permits as soon as enough are free',
    verdict: 'linearizable',
    events: [
      done('a', take('a', 1), { token: 2 }),
      done('b', take('b', 2), { token: 3 }),
      call('c', take('c', 2)),
      done('d', tryTake('d', 1), null),
      done('b', giveBack('b'), true),
      ok('c', { token: 4 }),
      done('d', available, 0),
    ],
  },
  {
    claim: 'holders keep their permits when the semaphore shrinks, and others get some when it grows',
    verdict: 'linearizable',
    events: [
      done('a', take('a', 3), { token: 2 }),
      done('c', { type: 'resize', permits: 2 }, null),
      done('c', available, 0),
      done('c', { type: 'resize', permits: 4 }, null),
      done('b', take('b', 1), { token: 3 }),
    ],
  },
  {
    claim: 'a client gets permits that a resize has taken away',
    verdict: 'illegal',
    blocked: 'acquire "b", 1 -> token 3',
    events: [
      done('a', take('a', 2), { token: 2 }),
      done('c', { type: 'resize', permits: 2 }, null),
      done('b', take('b', 1), { token: 3 }),
    ],
  },
  {
    claim: 'clients hold more permits than there are',
    verdict: 'illegal',
    blocked: 'acquire "b", 2 -> token 3',
    events: [done('a', take('a', 2), { token: 2 }), done('b', take('b', 2), { token: 3 })],
  },
  {
    claim: 'a token is less than the previous one',
    verdict: 'illegal',
    blocked: 'acquire "b", 1 -> token 2',
    events: [done('a', take('a', 1), { token: 3 }), done('b', take('b', 1), { token: 2 })],
  },
  {
    claim: 'permits are released because the session of their owner may have expired',
    verdict: 'linearizable',
    events: [
      done('a', take('a', 2), { token: 2 }),
      call('service', giveBack('a')),
      unknown('service'),
      done('b', take('b', 3), { token: 3 }),
      done('a', giveBack('a'), false),
    ],
  },
  {
    claim: 'released permits do not become free',
    verdict: 'illegal',
    blocked: 'available -> 2',
    events: [done('a', take('a', 1), { token: 2 }), done('a', giveBack('a'), true), done('b', available, 2)],
  },
]
