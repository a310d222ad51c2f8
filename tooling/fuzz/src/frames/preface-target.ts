import { encodePreface } from '@copycat/transport-stream'
import {
  type Checksum,
  negotiateVersion,
  type Preface,
  prefaceBytes,
  PrefaceReader,
} from '@copycat/transport-stream/test/white-box'
import type { SeededRandom } from '@copycat/utils/testing'
import type { Mutator } from '../mutation.ts'
import type { Tally } from '../tally.ts'

const codes = ['COPYCAT_TRANSPORT_HANDSHAKE']

const own: Preface = {
  minVersion: 2,
  maxVersion: 2,
  flags: 0,
  heartbeatInterval: 1000,
  maxFrameBytes: 1 << 24,
  transportName: 'tcp',
}

/** Tests mutated prefaces, in two pieces. */
export class PrefaceTarget {
  readonly #checksum: Checksum
  readonly #samples: readonly Uint8Array[]

  constructor(checksum: Checksum) {
    this.#checksum = checksum
    this.#samples = [
      encodePreface(own, checksum),
      encodePreface({ ...own, maxVersion: 9, transportName: 'sixteen bytes ok' }, checksum),
    ]
  }

  /** @returns the length of the preface. */
  run(random: SeededRandom, mutator: Mutator, tally: Tally): number {
    const bytes = mutator.mutate(random.pick(this.#samples), this.#samples)
    if (!random.chance(1, 3) && bytes.length >= prefaceBytes) {
      const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
      view.setUint32(prefaceBytes - 4, this.#checksum(bytes.subarray(0, prefaceBytes - 4)), true)
      tally.counts.repaired++
    }

    tally.decode('PrefaceReader', codes, () => {
      const reader = new PrefaceReader(this.#checksum)
      const cut = random.integer(bytes.length + 1)
      const taken = reader.push(bytes.subarray(0, cut))
      reader.push(bytes.subarray(taken))

      const preface = reader.preface()
      if (preface !== undefined) negotiateVersion(own, preface)
    })
    return bytes.length
  }
}
