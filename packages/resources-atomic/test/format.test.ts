// @module-tag lengthy
import type { Retention } from '@copycat/kit'
import { EndSubscriptions, Expire, Resume, Subscribe, Unsubscribe } from '@copycat/resource-manager/testing'
import type { Operation } from '@copycat/protocol'
import { describeFormats } from '@copycat/resource-manager/test/format'
import type { FilledMachine } from '@copycat/resource-manager/conformance'
import { IdStateMachine, TakeBlock } from '../src/distributed-id-generator.ts'
import { Increment, CompareAndSetLong, GetLong, SetLong } from '../src/long-operations.ts'
import { LongStateMachine } from '../src/long-state-machine.ts'
import { CompareAndSet, Get, GetAndSet, GetVersioned, Set as SetValue, SetIfVersion } from '../src/value-operations.ts'
import { ValueStateMachine } from '../src/value-state-machine.ts'

const none: Retention = { ttl: 0, isEphemeral: false }
const brief: Retention = { ttl: 300, isEphemeral: true }

const operations: Readonly<Record<string, Operation<unknown>>> = {
  set: new SetValue({ value: 'v', retention: none }),
  'set for a while': new SetValue({ value: 'v\xff', retention: brief }),
  getAndSet: new GetAndSet({ value: 'v', retention: none }),
  compareAndSet: new CompareAndSet({ expected: 'e', acceptsNone: false, value: 'v', retention: brief }),
  'compareAndSet, of none too': new CompareAndSet({ expected: '', acceptsNone: true, value: 'v', retention: none }),
  setIfVersion: new SetIfVersion({ version: 300, value: 'v', retention: none }),
  get: new Get(),
  getVersioned: new GetVersioned(),
  expire: new Expire('k'),
  subscribe: new Subscribe({ id: 3, topic: 'k' }),
  resume: new Resume(300),
  endSubscriptions: new EndSubscriptions(300),
  unsubscribe: new Unsubscribe(3),
  add: new Increment(-1n),
  'set a long': new SetLong(2n ** 63n - 1n),
  'compareAndSet a long': new CompareAndSetLong({ expected: 1n, value: 2n }),
  'get a long': new GetLong(),
  takeBlock: new TakeBlock(300),
}

const results: Readonly<Record<string, readonly [operation: Operation<unknown>, result: unknown]>> = {
  set: [operations['set']!, undefined],
  getAndSet: [operations['getAndSet']!, 'v'],
  'getAndSet, of none': [operations['getAndSet']!, undefined],
  compareAndSet: [operations['compareAndSet']!, true],
  setIfVersion: [operations['setIfVersion']!, false],
  get: [operations['get']!, 'v\xff'],
  getVersioned: [operations['getVersioned']!, { version: 300, value: 'v' }],
  'getVersioned, of none': [operations['getVersioned']!, undefined],
  add: [operations['add']!, -1n],
  takeBlock: [operations['takeBlock']!, 300],
}

const machines: Readonly<Record<string, FilledMachine>> = {
  'an atomic value': {
    create: () => new ValueStateMachine(),
    fill: (_, [one, other]) => {
      other.submit(new Subscribe({ id: 3, topic: '' }))
      one.submit(new SetValue({ value: 'v\xff', retention: brief }))
    },
  },
  'an atomic long': { create: () => new LongStateMachine(), fill: (_, [one]) => one.submit(new SetLong(-(2n ** 63n))) },
  'an id generator': { create: () => new IdStateMachine(), fill: (_, [one]) => one.submit(new TakeBlock(300)) },
}

describeFormats(import.meta.url, { operations, results, machines })
