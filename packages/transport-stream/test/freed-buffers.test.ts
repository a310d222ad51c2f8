// @module-tag lengthy
import { freeBytes, markDisposable, silentLogger } from '@copycat/utils'
import { VirtualContext } from '@copycat/utils/testing'
import * as fc from 'fast-check'
import { beforeAll, expect, it, vi } from 'vitest'
import { StreamConnection } from '../src/stream-connection.ts'
import { PipeEnd } from './pipe.ts'

const sampleOf = (length: number): Uint8Array => Uint8Array.from({ length }, (_, at) => at + length)

// Buffers are freed only once many bytes have arrived in a short time.
beforeAll(() => freeBytes(new Uint8Array(100_000_000)))

function openPair({ copiesBytes = true, chunkBytes = Infinity } = {}) {
  const context = new VirtualContext()
  const wires = PipeEnd.pair(context).map((wire) => Object.assign(wire, { copiesBytes }))
  const onData = vi.spyOn(wires[1]!, 'onData')
  const [sender, receiver] = wires.map(
    (wire) => new StreamConnection(wire, { context, logger: silentLogger, transportName: 'pipe/1' }),
  )

  const received: Uint8Array[] = []
  receiver!.handle(1, (bytes) => void received.push(bytes))
  context.runFor(1)
  wires[1]!.chunkBytes = chunkBytes

  const chunks: Uint8Array[] = []
  const [deliver] = onData.mock.calls[0]!
  wires[1]!.onData((chunk) => {
    chunks.push(chunk)
    deliver(chunk)
  })
  return { context, wire: wires[0]!, sender: sender!, received, chunks }
}

it('a part that its sender has given up is freed, but only once the stream has sent it', () => {
  const { context, wire, sender, received } = openPair()
  const part = markDisposable(sampleOf(50_000))
  wire.isStuck = true

  sender.send(1, [part])
  context.runFor(1)
  wire.drain(49_000)
  context.runFor(1_000)
  expect(part).toHaveLength(50_000)

  wire.drain()
  context.runFor(1)
  expect({ length: part.length, received }).toEqual({ length: 0, received: [sampleOf(50_000)] })
})

it('a part is not freed early because a ping has overtaken it', () => {
  const { context, wire, sender } = openPair()
  const part = markDisposable(sampleOf(50_000))
  wire.isStuck = true
  sender.send(1, [Uint8Array.of(1)])
  context.runFor(1)
  sender.send(1, [part])
  context.runFor(2_000)
  wire.drain()

  wire.drain(wire.queuedBytes - 1)
  context.runFor(1_000)

  expect(part).toHaveLength(50_000)
})

it('other parts stay', () => {
  const { context, sender } = openPair()
  const part = sampleOf(50_000)

  sender.send(1, [part])
  context.runFor(1)

  expect(part).toEqual(sampleOf(50_000))
})

it('chunks are freed when they have been copied into their message', () => {
  const { context, sender, chunks } = openPair({ chunkBytes: 16_384 })

  sender.send(1, [sampleOf(60_000)])
  context.runFor(1)

  expect(chunks.map(({ length }) => length)).toEqual([0, 0, 0, 0])
})

it('nothing is freed if the stream may share its memory', () => {
  const { context, sender, chunks } = openPair({ copiesBytes: false, chunkBytes: 16_384 })
  const part = markDisposable(sampleOf(60_000))

  sender.send(1, [part])
  context.runFor(1)

  expect([part, ...chunks].filter(({ length }) => length === 0)).toEqual([])
})

it('a receiver can keep every message, however the chunks are cut', async () => {
  const lengths = fc.array(fc.oneof(fc.nat(100), fc.nat(40_000)), { minLength: 1, maxLength: 8 })

  await fc.assert(
    fc.property(lengths, fc.integer({ min: 3_000, max: 70_000 }), (sizes, chunkBytes) => {
      const { context, sender, received } = openPair({ chunkBytes })

      for (const size of sizes) sender.send(1, [markDisposable(sampleOf(size))])
      context.runFor(1)

      expect(Buffer.concat(received).equals(Buffer.concat(sizes.map(sampleOf)))).toBe(true)
    }),
    { numRuns: 40 },
  )
})
