import { describeSlips } from '@copycat/resource-manager/test/options'
import { DistributedAtomicLong, DistributedAtomicValue } from '../src/index.ts'

describeSlips(DistributedAtomicValue, [
  ['set', [], 'set(value)'],
  ['getAndSet', [], 'getAndSet(value)'],
  ['compareAndSet', [1], 'compareAndSet(expected, value)'],
  ['setIfVersion', [0], 'setIfVersion(version, value)'],
  ['update', [1], 'the change argument of update()'],
  ['update', [async (): Promise<void> => {}], 'return the new value'],
])

describeSlips(DistributedAtomicLong, [
  ['set', [''], 'the value argument of set()'],
  ['set', [], 'the value argument of set()'],
  ['increment', [true], 'the by argument of increment()'],
])
