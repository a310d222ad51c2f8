// @module-tag lengthy
import { EndSubscriptions, Resume, Subscribe, Unsubscribe } from '@copycat/resource-manager/testing'
import type { Operation } from '@copycat/protocol'
import { describeFormats } from '@copycat/resource-manager/test/format'
import type { FilledMachine } from '@copycat/resource-manager/conformance'
import { Arrive, BarrierState, BarrierStateMachine, HasArrived, LeaveBarrier, SetParties } from '../src/distributed-barrier.ts'
import {
  AwaitOpen,
  CountDown,
  GetCount,
  IsWaiting,
  LatchStateMachine,
  LeaveLatch,
  TrySetCount,
} from '../src/distributed-count-down-latch.ts'
import { GroupStateMachine, Join, Leave, Members, Oldest } from '../src/distributed-group.ts'
import { Publish, TopicStateMachine } from '../src/distributed-topic.ts'
import {
  Acquire,
  AddPermits,
  Holders,
  IsPending,
  Permits,
  Release,
  SetPermits,
  Waiting,
  WaitOver,
} from '../src/permits/permit-operations.ts'
import { ElectionStateMachine } from '../src/permits/election-state-machine.ts'
import { LockStateMachine } from '../src/permits/lock-state-machine.ts'
import { PermitStateMachine } from '../src/permits/permit-state-machine.ts'
import { ExpireCounters, ExpireKeys, ResetKey, ReturnTokens, TakeTokens } from '../src/rate/token-operations.ts'
import { TokenStateMachine } from '../src/rate/token-state-machine.ts'

const takeTokens = new TakeTokens({ name: 'n', key: 'ké', max: 5, duration: 1_000, life: 100, least: 3, needed: 4, wanted: 300 })

const operations: Readonly<Record<string, Operation<unknown>>> = {
  acquire: new Acquire({ request: 300, permits: 1, wait: -1, data: '' }),
  'acquire for a while': new Acquire({ request: 1, permits: 2 ** 32, wait: 300, data: '' }),
  'acquire, with data': new Acquire({ request: 300, permits: 1, wait: -1, data: 'd\xff' }),
  release: new Release(300),
  waitOver: new WaitOver(300),
  isPending: new IsPending(300),
  permits: new Permits(''),
  holders: new Holders(''),
  waiting: new Waiting(''),
  'permits of a key': new Permits('k\xff'),
  'holders of a key': new Holders('k\xff'),
  'waiting for a key': new Waiting('k\xff'),
  addPermits: new AddPermits(-2),
  setPermits: new SetPermits({ permits: 300, ifUnset: true }),
  publish: new Publish('m\xff'),
  trySetCount: new TrySetCount(300),
  countDown: new CountDown(),
  await: new AwaitOpen(300),
  'leave a latch': new LeaveLatch(300),
  isWaiting: new IsWaiting(300),
  getCount: new GetCount(),
  setParties: new SetParties({ parties: 3, ifUnset: true }),
  arrive: new Arrive(300),
  'leave a barrier': new LeaveBarrier(300),
  hasArrived: new HasArrived(300),
  state: new BarrierState(),
  join: new Join({ request: 300, metadata: Uint8Array.of(1, 255) }),
  leave: new Leave(300),
  members: new Members(),
  oldest: new Oldest(),
  subscribe: new Subscribe({ id: 3, topic: 'k' }),
  resume: new Resume(300),
  endSubscriptions: new EndSubscriptions(300),
  unsubscribe: new Unsubscribe(3),
  takeTokens,
  returnTokens: new ReturnTokens({ name: 'n', key: 'k', tokens: 2, index: 300, backAt: 1_100 }),
  reset: new ResetKey({ name: 'n', key: 'k' }),
  expireCounters: new ExpireCounters('n'),
  expireKeys: new ExpireKeys('k'),
}

const results: Readonly<Record<string, readonly [operation: Operation<unknown>, result: unknown]>> = {
  acquire: [operations['acquire']!, 601],
  'acquire, in vain': [operations['acquire']!, undefined],
  release: [operations['release']!, true],
  permits: [operations['permits']!, [3, 1]],
  holders: [operations['holders']!, [[300, 2, Uint8Array.of(1, 255)]]],
  addPermits: [operations['addPermits']!, 3],
  publish: [operations['publish']!, undefined],
  countDown: [operations['countDown']!, 2],
  arrive: [operations['arrive']!, 1],
  'arrive, and wait': [operations['arrive']!, undefined],
  join: [operations['join']!, 300],
  leave: [operations['leave']!, true],
  members: [operations['members']!, [[300, 2, Uint8Array.of(1)]]],
  takeTokens: [takeTokens, { tokens: 4, remaining: 1, index: 300, backAt: 1_100 }],
  'takeTokens, in vain': [takeTokens, { remaining: 1, retryAfter: 300 }],
}

const machines: Readonly<Record<string, FilledMachine>> = {
  holds: {
    create: () => new PermitStateMachine(2),
    fill: (_, [one, other]) => {
      one.submit(new Acquire({ request: 1, permits: 1, wait: -1, data: '' }))
      other.submit(new Acquire({ request: 2, permits: 2, wait: 300, data: '' }))
      one.submit(new AddPermits(-1))
      one.submit(new Acquire({ request: 3, permits: 1, wait: -1, data: '' }))
    },
  },
  'a lock with keys': {
    create: () => new LockStateMachine(),
    fill: (_, [one, other]) => {
      one.submit(new Acquire({ request: 1, permits: 1, wait: -1, data: 'k' }))
      other.submit(new Acquire({ request: 2, permits: 1, wait: 300, data: 'k' }))
      other.submit(new Acquire({ request: 3, permits: 1, wait: -1, data: 'l' }))
    },
  },
  'an election': {
    create: () => new ElectionStateMachine(),
    fill: (_, [one, other]) => {
      one.submit(new Acquire({ request: 1, permits: 1, wait: -1, data: 'd\xff' }))
      other.submit(new Subscribe({ id: 3, topic: '' }))
      other.submit(new Acquire({ request: 2, permits: 1, wait: -1, data: '' }))
    },
  },
  'a rate limiter': {
    create: () => new TokenStateMachine(),
    fill: (_, sessions) => {
      for (const session of sessions) session.submit(takeTokens)
    },
  },
  'a topic': { create: () => new TopicStateMachine(), fill: (_, [one]) => one.submit(new Subscribe({ id: 3, topic: '' })) },
  'a latch': {
    create: () => new LatchStateMachine(),
    fill: (_, [one, other]) => {
      one.submit(new TrySetCount(300))
      other.submit(new AwaitOpen(1))
    },
  },
  'a barrier': {
    create: () => new BarrierStateMachine(),
    fill: (_, [one, other]) => {
      one.submit(new SetParties({ parties: 3, ifUnset: true }))
      other.submit(new Arrive(1))
    },
  },
  'a group': {
    create: () => new GroupStateMachine(),
    fill: (_, [one, other]) => {
      one.submit(new Join({ request: 1, metadata: Uint8Array.of(1, 255) }))
      other.submit(new Subscribe({ id: 3, topic: '' }))
    },
  },
}

describeFormats(import.meta.url, { operations, results, machines })
