// @module-tag lengthy
import type { HeapBuffer } from '@copycat/buffer'
import { MessageType } from '@copycat/protocol/wire'
import { freeBytes } from '@copycat/utils'
import { beforeAll, describe, expect, it } from 'vitest'
import { Frame, maxFrameBytes } from '../src/operations/frame.ts'
import { NumberedFrame } from '../src/operations/numbered-frame.ts'
import { closeClient, command, query, statusesOf } from './calls.ts'
import { ScriptedCluster } from './scripted-cluster.ts'

// Buffers are freed only once many bytes have arrived in a short time.
beforeAll(() => freeBytes(new Uint8Array(100_000_000)))

describe('many calls in one turn', () => {
  it('leave in frames of at most 512, so that no answer settles thousands of them in one turn', async () => {
    const cluster = new ScriptedCluster()
    const client = await cluster.client()

    const calls = Array.from({ length: 1_300 }, () => command(client))
    const reads = Array.from({ length: 600 }, () => query(client))
    await cluster.context.advance(1_000)

    expect(new Set(statusesOf([...calls, ...reads]))).toEqual(new Set(['ok']))
    expect(cluster.commands.map(({ count }) => count)).toEqual([512, 512, 276])
    expect(cluster.received.filter((type) => type === MessageType.queries)).toHaveLength(2)

    await closeClient(cluster, client)
  })
})

it('an operation that no buffer can hold is refused with the name of the limit', () => {
  const frame = new Frame()
  const writeTooMuch = (out: HeapBuffer) => void out.writeBytes(new Uint8Array(65 * 1024 * 1024))

  expect(() => frame.add({} as never, 0, writeTooMuch, 8_388_608)).toThrow(
    /over \d+ bytes, but the limit is 8388608.*maxEntrySize/,
  )
  expect(frame.bytes).toBe(0)
})

it('a frame is full before another operation like its last one would outgrow its buffer', () => {
  const frame = new Frame(maxFrameBytes)

  while (!frame.isFull) frame.add({} as never, 0, (out) => void out.writeBytes(new Uint8Array(10_000)), Infinity)

  expect({ bytes: frame.bytes, capacity: frame.content().buffer.byteLength }).toEqual({ bytes: 260_000, capacity: maxFrameBytes })
})

it.each([
  { attempts: 1, length: 0 },
  { attempts: 2, length: 10_000 },
])('an answered frame that was sent $attempts times keeps $length bytes', ({ attempts, length }) => {
  const frame = new Frame()
  frame.add({} as never, 0, (out) => void out.writeBytes(new Uint8Array(10_000)), Infinity)
  const sent = Object.assign(new NumberedFrame(frame, frame.operations, 1, {} as never), { attempts })
  const [records] = sent.records()

  sent.onAnswered()

  expect(records).toHaveLength(length)
})
