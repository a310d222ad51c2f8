import { joinBytes } from '@copycat/utils'
import { expect, it } from 'vitest'
import { encodeSessionRecord, listEntries } from '../src/index.ts'

it('the listing of a block says what happened to each session', () => {
  const kinds = ['disconnect', 'reconnect', 'unregister'] as const
  const body = joinBytes(kinds.map((kind) => encodeSessionRecord({ kind, session: 7 })))

  expect([...listEntries({ kind: 'session', firstIndex: 10, count: 3, term: 1, time: 0, body, bodyCrc: 0 })]).toMatchObject([
    { index: 10, session: 7, text: 'loses its connection' },
    { index: 11, session: 7, text: 'is connected again' },
    { index: 12, session: 7, text: 'is closed by its client' },
  ])
})
