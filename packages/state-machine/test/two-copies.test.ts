import { expect, it } from 'vitest'
import type * as WriteBacks from '../src/collections/write-backs.ts'
import { VersionedMap } from '../src/index.ts'

it('a VersionedMap keeps a change in place when another copy of the package runs the handler', async () => {
  // The query makes this a module of its own.
  const specifier = '../src/collections/write-backs.ts?copy'
  const otherCopy = (await import(specifier)) as typeof WriteBacks
  const rooms = new VersionedMap<Set<string>>()
  rooms.set('hall', new Set(['ada']))

  otherCopy.withWriteBacks((user) => rooms.get('hall')!.add(user), 'bob')

  expect(rooms.get('hall')).toEqual(new Set(['ada', 'bob']))
})
