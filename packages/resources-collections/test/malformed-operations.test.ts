import { permanent } from '@copycat/kit'
import { checkMalformedOperations, type MalformedOperations, rawOperation } from '@copycat/resource-manager/testing'
import { describe, it } from 'vitest'
import { DistributedMap, DistributedMultiMap, DistributedQueue } from '../src/index.ts'
import {
  Get,
  Increment,
  SetValue,
  SetAll,
  SetIfVersion,
  ReadChanges,
  ReadPage,
  GetAndDelete,
  DeleteIfVersion,
  CompareAndSet,
  Size,
} from '../src/map/map-operations.ts'
import { CountOf, PairsOf, DeleteAllOf, ReplaceAllOf } from '../src/multi-map/multi-map-operations.ts'
import { AwaitItem, IsWaiting, Add, QueueSize, StopWaiting, Take } from '../src/queue/queue-operations.ts'

const huge = Number.MAX_SAFE_INTEGER
const beyond = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f]
/** A key of one byte, as a multimap stores it, and a pair of it. */
const key = '\u0001k'
const pair = '\u0001kv'

const cases: Readonly<Record<string, MalformedOperations>> = {
  'a map': {
    create: () => DistributedMap.stateMachine(),
    before: [
      new SetValue({ key: 'k', value: 'v', retention: permanent }),
      new SetValue({ key: 'cut', value: '\xcb\x40', retention: permanent }),
      new SetValue({ key: 'l', value: 'w', retention: { ttl: 60_000, isEphemeral: true } }),
    ],
    refused: {
      'an empty key': new SetValue({ key: '', value: 'v', retention: permanent }),
      'an empty key among others': new SetAll({ fields: ['a', 'v', '', 'v'], retention: permanent }),
      'an empty key of no version': new SetIfVersion({ key: '', version: 0, value: 'v', retention: permanent }),
      'a counter with an empty key': new Increment({ key: '', by: 1, retention: permanent }),
      'a counter whose number is cut short': new Increment({ key: 'cut', by: 1, retention: permanent }),
      'an amount beyond 2^53': rawOperation(new Increment({ key: 'n', by: 1, retention: permanent }), 0, 0, ...beyond, 65),
      'a key without a value': rawOperation(new SetAll({ fields: [], retention: permanent }), 0, 1, 1, 65),
      'a list that claims more than there is': rawOperation(new SetAll({ fields: [], retention: permanent }), 0, 0xff, 0xff, 3),
      // 20 002 is 0xa2 0x9c 0x01 as a varint.
      'more entries than a server can store at once': rawOperation(
        new SetAll({ fields: [], retention: permanent }),
        0,
        ...[0xa2, 0x9c, 0x01],
        ...Array.from({ length: 2 * 20_002 }, (_, at) => (at % 2 === 0 ? 1 : 65)),
      ),
      'a key that claims more than there is': rawOperation(
        new SetValue({ key: 'k', value: 'v', retention: permanent }),
        0,
        100,
        65,
      ),
      'a time to live beyond 2^53': rawOperation(new SetValue({ key: 'k', value: 'v', retention: permanent }), ...beyond),
    },
    noOps: [
      new Get(''),
      new GetAndDelete(''),
      new DeleteIfVersion({ key: 'k', version: huge }),
      new CompareAndSet({ acceptsNone: false, key: 'k', expected: 'other', value: 'v', retention: permanent }),
      new ReadChanges({ topic: '', from: huge }),
      new ReadPage({ content: 'keys', after: huge, through: huge, maxCount: 0 }),
      new ReadPage({ content: 'keys', after: 0, through: huge, maxCount: 0 }),
    ],
    probe: new Size(),
  },
  'a multimap': {
    create: () => DistributedMultiMap.stateMachine(),
    before: [new SetValue({ key: pair, value: '', retention: permanent })],
    refused: {
      'an empty pair': new SetValue({ key: '', value: '', retention: permanent }),
      'a pair with half a key': new SetValue({ key: '\u0009k', value: '', retention: permanent }),
      'a pair of another key': new ReplaceAllOf({ key, pairs: [pair, '\u0001lv'], retention: permanent }),
      'the pairs of all keys': new DeleteAllOf(''),
      'the pairs of many keys': new DeleteAllOf('\u0001'),
      'the pairs of many long keys': new DeleteAllOf('\u0080'),
    },
    noOps: [new PairsOf('\u0001x'), new CountOf('\u0001x'), new DeleteAllOf('\u0001x')],
    probe: new CountOf(key),
  },
  'a queue': {
    create: () => DistributedQueue.stateMachine(),
    before: [new Add('a'), new Add('b'), new AwaitItem(1)],
    refused: {
      'a request beyond 2^53': rawOperation(new Take(1), ...beyond),
      'a request that is cut short': rawOperation(new Take(1), 0x80),
    },
    noOps: [new StopWaiting(1), new StopWaiting(huge), new IsWaiting(huge)],
    probe: new QueueSize(),
  },
}

describe('Malformed operations of other software', () => {
  it.each(Object.keys(cases))('are refused by %s with a clear error, and change nothing on any server', (name) => {
    checkMalformedOperations(cases[name]!)
  })
})
