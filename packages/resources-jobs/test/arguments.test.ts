import { describeSlips } from '@copycat/resource-manager/test/options'
import { DistributedJobQueue } from '../src/index.ts'

describeSlips(DistributedJobQueue, [
  ['add', ['welcome', {}, { delay: 5_000 }], 'add(data, { name'],
  ['add', ['welcome', undefined, { delay: 5_000 }], 'add(data, { name'],
  ['add', ['welcome', { to: 'ada' }], 'add(data, { name'],
  ['cancel', ['17'], 'the id argument of cancel()'],
])
