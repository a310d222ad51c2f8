import { FrameDecoder, FrameKind } from '@copycat/transport-stream'
import { SystemContext } from '@copycat/utils'
import { SeededRandom } from '@copycat/utils/testing'
import type { FuzzKind, RunInput } from '../fuzz-kind.ts'
import { Mutator } from '../mutation.ts'
import type { Tally } from '../tally.ts'
import { ConnectionTarget } from './connection-target.ts'
import { PrefaceTarget } from './preface-target.ts'
import { sampleMessages } from './sample-messages.ts'
import type { MessageSamples } from './sample-messages.ts'
import { frameOf, headersBytes, repairFrame } from './wire-frames.ts'

const frameCodes = ['COPYCAT_TRANSPORT_FRAME_INVALID', 'COPYCAT_TRANSPORT_FRAME_TOO_LARGE']
const protocolCode = 'COPYCAT_PROTOCOL'
/** One of this many inputs is a preface. One is a whole connection, which takes much more time. */
const otherTargets = 24
/** One of this many frames has a wrong checksum. */
const unrepaired = 4

interface FramedMessage {
  readonly message: MessageSamples
  readonly frame: Uint8Array
}

/** Passes mutated frames to the frame decoder, and their bodies to the decoder of their message. */
export function frameKind(): FuzzKind {
  const context = new SystemContext()
  const checksum = (bytes: Uint8Array, seed?: number): number => context.checksum(bytes, seed)
  const random = SeededRandom.of(0)
  const mutator = new Mutator(random, 8192)

  const framed: readonly FramedMessage[] = sampleMessages(context).flatMap((message) =>
    message.samples.map((body, i) => ({ message, frame: frameOf(FrameKind.message, 1 + i, 0, body, checksum) })),
  )
  const frames = framed.map(({ frame }) => frame)
  const preface = new PrefaceTarget(checksum)
  const connection = new ConnectionTarget(checksum)

  const run = (tally: Tally): RunInput => {
    const { message, frame } = random.pick(framed)

    // Most changes are in the body, because decoders find errors in a header at once.
    const bytes = mutator.mutate(frame, frames, random.chance(1, 6) ? 0 : headersBytes)
    if (message.repair !== undefined && bytes.length > headersBytes && !random.chance(1, 3))
      message.repair(bytes.subarray(headersBytes))
    if (!random.chance(1, unrepaired) && repairFrame(bytes, checksum)) tally.counts.repaired++

    let body: Uint8Array | undefined
    const decoder = new FrameDecoder(checksum, 1 << 20, (_kind, _type, _correlation, received) => {
      body = received
    })
    const cut = random.chance(1, 2) ? bytes.length : random.integer(bytes.length + 1)
    tally.decode('FrameDecoder', frameCodes, () => {
      decoder.decode(bytes.subarray(0, cut))
      decoder.decode(bytes.subarray(cut))
    })

    const received = body
    if (received !== undefined) tally.decode(message.decoder, [protocolCode, ...message.codes], () => message.decode(received))
    return { target: message.decoder, size: bytes.length }
  }

  return {
    name: 'frames',
    prototypes: [],
    run(seed: number, tally: Tally): RunInput {
      random.reseed(seed)
      const target = random.integer(otherTargets)
      if (target === 0) return { target: 'preface', size: preface.run(random, mutator, tally) }
      if (target === 1) return { target: 'connection', size: connection.run(random, mutator, tally) }

      return run(tally)
    },
  }
}
