import { HeapBuffer } from '@copycat/buffer'
import { SeededRandom } from '@copycat/utils/testing'
import type { FuzzKind, RunInput } from '../fuzz-kind.ts'
import { Mutator } from '../mutation.ts'
import { ViolationError } from '../tally.ts'
import type { Tally } from '../tally.ts'
import { sampleSerializer, sampleTypes } from './sample-types.ts'
import { objectSamples } from './sample-values.ts'

const codes = ['COPYCAT_SERIALIZATION']
/** One of this many decoded values is encoded and decoded again. */
const writtenAgain = 8

/** Passes mutated encoded objects to both forms of `readObject`. */
export function objectKind(): FuzzKind {
  const random = SeededRandom.of(0)
  const mutator = new Mutator(random, 32_768)
  const samples = objectSamples()
  const short = samples.filter(({ length }) => length < 1000)
  // A decoded value may contain itself. Only a serializer with shared references can encode that.
  const serializer = sampleSerializer(true)
  const prototypes = sampleTypes.map((type) => type.prototype as object)

  const checkWrittenAgain = (value: unknown): void => {
    const bytes = serializer.encode(value).slice()
    const again = serializer.encode(serializer.readObject(bytes))

    // V8 normalises some values, such as regular expressions and URLs. At this point it has done so.
    if (Buffer.compare(again, bytes) !== 0)
      throw new ViolationError('a decoded value has changed after it was encoded and decoded again')
  }

  return {
    name: 'objects',
    prototypes,
    run(seed: number, tally: Tally): RunInput {
      random.reseed(seed)

      // The few long samples would take most of the time.
      const sample = random.chance(1, 64) ? random.pick(samples) : random.pick(short)
      const bytes = mutator.mutate(sample, short)
      if (random.chance(1, 4)) {
        tally.decode('readObject(input)', codes, () => {
          const input = HeapBuffer.wrap(bytes)
          while (input.remaining > 0) serializer.readObject(input)
        })
        return { target: 'input', size: bytes.length }
      }

      let value: unknown
      const isAccepted = tally.decode('readObject(bytes)', codes, () => {
        value = serializer.readObject(bytes)
      })
      const isWrittenAgain = isAccepted && random.chance(1, writtenAgain)
      if (isWrittenAgain) checkWrittenAgain(value)

      if (isWrittenAgain) return { target: 'written again', size: bytes.length }
      return { target: isAccepted ? 'accepted' : 'refused', size: bytes.length }
    },
  }
}
