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
import { GroupStateMachine, Join, Leave, Members } from '../src/distributed-group.ts'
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
import { PermitStateMachine } from '../src/permits/permit-state-machine.ts'
import { ExpireKeys, ResetKey, ReturnTokens, TakeTokens } from '../src/rate/token-operations.ts'
import { TokenStateMachine } from '../src/rate/token-state-machine.ts'

const takeTokens = new TakeTokens({ name: 'n', key: 'ké', max: 5, duration: 1_000, life: 100, least: 3, needed: 4, wanted: 300 })

const operations: Readonly<Record<string, Operation<unknown>>> = {
  acquire: new Acquire(300, 1, -1),
  'acquire for a while': new Acquire(1, 2 ** 32, 300),
  'acquire, with data': new Acquire(300, 1, -1, 'd\xff'),
  release: new Release(300),
  waitOver: new WaitOver(300),
  isPending: new IsPending(300),
  permits: new Permits(),
  holders: new Holders(),
  waiting: new Waiting(),
  addPermits: new AddPermits(-2),
  setPermits: new SetPermits(300, true),
  publish: new Publish('m\xff'),
  trySetCount: new TrySetCount(300),
  countDown: new CountDown(),
  await: new AwaitOpen(300),
  'leave a latch': new LeaveLatch(300),
  isWaiting: new IsWaiting(300),
  getCount: new GetCount(),
  setParties: new SetParties(3, true),
  arrive: new Arrive(300),
  'leave a barrier': new LeaveBarrier(300),
  hasArrived: new HasArrived(300),
  state: new BarrierState(),
  join: new Join(300, Uint8Array.of(1, 255)),
  leave: new Leave(300),
  members: new Members(),
  subscribe: new Subscribe(3, 'k'),
  resume: new Resume(300),
  endSubscriptions: new EndSubscriptions(300),
  unsubscribe: new Unsubscribe(3),
  takeTokens,
  returnTokens: new ReturnTokens('n', 'k', { tokens: 2, index: 300, backAt: 1_100 }),
  reset: new ResetKey('n', 'k'),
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
      one.submit(new Acquire(1, 1, -1))
      other.submit(new Acquire(2, 2, 300))
      one.submit(new AddPermits(-1))
      one.submit(new Acquire(3, 1, -1))
    },
  },
  'an election': {
    create: () => new ElectionStateMachine(),
    fill: (_, [one, other]) => {
      one.submit(new Acquire(1, 1, -1, 'd\xff'))
      other.submit(new Subscribe(3, ''))
      other.submit(new Acquire(2, 1, -1))
    },
  },
  'a rate limiter': {
    create: () => new TokenStateMachine(),
    fill: (_, sessions) => {
      for (const session of sessions) session.submit(takeTokens)
    },
  },
  'a topic': { create: () => new TopicStateMachine(), fill: (_, [one]) => one.submit(new Subscribe(3, '')) },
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
      one.submit(new SetParties(3, true))
      other.submit(new Arrive(1))
    },
  },
  'a group': {
    create: () => new GroupStateMachine(),
    fill: (_, [one, other]) => {
      one.submit(new Join(1, Uint8Array.of(1, 255)))
      other.submit(new Subscribe(3, ''))
    },
  },
}

describeFormats(import.meta.url, { operations, results, machines })
