import type { CloseReason } from '@copycat/transport'
import { type ByteStream, encodePreface, FrameKind } from '@copycat/transport-stream'
import { type Checksum, type Preface, StreamConnection } from '@copycat/transport-stream/test/white-box'
import { checksumTable, silentLogger } from '@copycat/utils'
import type { Context } from '@copycat/utils'
import type { SeededRandom } from '@copycat/utils/testing'
import type { Mutator } from '../mutation.ts'
import { ViolationError } from '../tally.ts'
import type { Tally } from '../tally.ts'
import { batchOf, frameOf, repairBatch } from './wire-frames.ts'

const codes = [
  'COPYCAT_TRANSPORT_HANDSHAKE',
  'COPYCAT_TRANSPORT_FRAME_INVALID',
  'COPYCAT_TRANSPORT_FRAME_TOO_LARGE',
  'COPYCAT_TRANSPORT_CONNECTION_CLOSED',
]

const preface: Preface = {
  minVersion: 2,
  maxVersion: 2,
  flags: 0,
  heartbeatInterval: 0,
  maxFrameBytes: 1 << 20,
  transportName: 'fuzz',
}

const maxTurns = 100

/** A context whose clock stands still. The test runs its turns. */
class StillContext {
  readonly turns: (() => void)[] = []
  readonly monotonic = (): number => 0
  readonly checksum: Checksum
  constructor(checksum: Checksum) {
    this.checksum = checksum
  }

  timer(): { cancel(): void } {
    return { cancel: () => {} }
  }

  nextTurn(callback: () => void): void {
    this.turns.push(callback)
  }

  execute(callback: () => void): void {
    this.turns.push(callback)
  }
}

/** A stream that accepts all bytes, and delivers the bytes that the test provides. */
class PlainStream implements ByteStream {
  readonly remoteAddress = 'fuzz'
  readonly queuedBytes = 0
  data: (chunk: Uint8Array) => void = () => {}
  error: Error | undefined
  #close: (reason: CloseReason) => void = () => {}

  write(): boolean {
    return true
  }

  onDrain(): void {}
  onData(callback: (chunk: Uint8Array) => void): void {
    this.data = callback
  }

  pause(): void {}
  resume(): void {}
  onClose(callback: (reason: CloseReason) => void): void {
    this.#close = callback
  }

  end(): void {}
  destroy(error?: Error): void {
    this.error = error
    this.#close(error === undefined ? {} : { error })
  }
}

/** Tests a whole connection: a handshake, and then mutated frames of every kind, in pieces. */
export class ConnectionTarget {
  readonly #checksum: Checksum
  /** A batch with one frame for each kind, and a batch with all of these frames. */
  readonly #batches: readonly Uint8Array[]
  readonly #preface: Uint8Array

  constructor(checksum: Checksum = checksumTable) {
    this.#checksum = checksum
    this.#preface = encodePreface(preface, checksum)
    const body = Uint8Array.of(1, 0x74, 0x65, 0x78, 0x74)
    const frames = Object.values(FrameKind).flatMap((kind) => [1, 2].map((type) => frameOf(kind, type, 1, body, checksum)))
    this.#batches = [...frames, batchOf(frames, checksum)]
  }

  /** @returns the length of the frames. */
  run(random: SeededRandom, mutator: Mutator, tally: Tally): number {
    const context = new StillContext(this.#checksum)
    const stream = new PlainStream()
    const connection = new StreamConnection(stream, {
      context: context as unknown as Context,
      logger: silentLogger,
      transportName: 'fuzz',
      heartbeatInterval: Infinity,
      maxFrameBytes: 1 << 20,
    })

    let failure: unknown
    connection.onOpen((error) => {
      failure = error
    })
    connection.handle(1, (body) => (body.length > 3 ? body.slice() : undefined))

    const feed = (chunk: Uint8Array): void => {
      stream.data(chunk)
      for (let turn = 0; context.turns.length > 0; turn++) {
        if (turn > maxTurns) throw new ViolationError('a connection is still busy after many turns')
        context.turns.shift()!()
      }
    }

    feed(this.#preface)
    if (!connection.isOpen) throw new ViolationError('the connection refused a valid preface', { cause: failure })

    connection.request(7, [Uint8Array.of(1)], { timeout: Infinity }).catch(() => {})
    const batch = mutator.mutate(random.chance(1, 3) ? this.#batches.at(-1)! : random.pick(this.#batches), this.#batches)
    if (!random.chance(1, 3) && repairBatch(batch, this.#checksum)) tally.counts.repaired++

    const bytes = batch.slice()
    const cut = random.integer(bytes.length + 1)
    feed(bytes.subarray(0, cut))
    if (stream.error === undefined) feed(bytes.subarray(cut))

    const { error } = stream
    tally.decode('StreamConnection', codes, () => {
      if (error !== undefined) throw error
    })
    stream.destroy()
    return bytes.length
  }
}
