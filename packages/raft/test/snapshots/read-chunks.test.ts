import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { readChunks } from '../../src/snapshots/load-snapshot.ts'

it('gives each chunk a buffer of its own, so that a state machine can keep it without its neighbors', async () => {
  const file = Uint8Array.of(1, 2, 3)
  const snapshot = { chunks: () => Readable.from([file.subarray(0, 2), file.subarray(2)]) }

  const chunks = await readChunks(snapshot)

  const buffers = Array.from(chunks, ({ buffer }) => [...new Uint8Array(buffer)])
  expect(buffers).toEqual([[1, 2], [3]])
})
