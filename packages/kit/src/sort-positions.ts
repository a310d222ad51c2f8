import type { SnapshotInstallation } from '@copycat/state-machine'

/** Numbers that are handled between two pauses. */
const numbersPerSlice = 4_096

/** The base of the digits; a power of two. Two digits are enough for numbers up to 16 million. */
const radix = 4_096

/**
 * Returns the positions of non-negative safe integers, from that of the lowest to that of the highest. It is a radix sort, which
 * can pause, and is as fast for clustered numbers as for evenly spread ones.
 */
export function* sortPositions(numbers: Float64Array): SnapshotInstallation<Uint32Array> {
  let positions: Uint32Array = new Uint32Array(numbers.length)
  let highest = 0
  yield* forEachSlice(numbers.length, (start, end) => {
    for (let position = start; position < end; position++) {
      positions[position] = position
      highest = Math.max(highest, numbers[position]!)
    }
  })

  // A few numbers aren't worth a counter for each digit.
  if (numbers.length < radix) return positions.sort((a, b) => numbers[a]! - numbers[b]!)

  for (let unit = 1; unit <= highest; unit *= radix) positions = yield* sortByDigit(positions, numbers, unit)
  return positions
}

/** A stable counting sort by the digit whose place value is `unit`. */
function* sortByDigit(positions: Uint32Array, numbers: Float64Array, unit: number): SnapshotInstallation<Uint32Array> {
  const counts = new Uint32Array(radix)
  yield* forEachSlice(numbers.length, (start, end) => {
    for (let position = start; position < end; position++) counts[digitOf(numbers[position]!, unit)]! += 1
  })

  const nextPlaces = new Uint32Array(radix)
  for (let digit = 1; digit < radix; digit++) nextPlaces[digit] = nextPlaces[digit - 1]! + counts[digit - 1]!

  const sorted = new Uint32Array(positions.length)
  yield* forEachSlice(positions.length, (start, end) => {
    for (let index = start; index < end; index++) {
      const position = positions[index]!
      const digit = digitOf(numbers[position]!, unit)
      sorted[nextPlaces[digit]!] = position
      nextPlaces[digit]! += 1
    }
  })
  return sorted
}

function digitOf(number: number, unit: number): number {
  return (number / unit) & (radix - 1)
}

function* forEachSlice(length: number, visit: (start: number, end: number) => void): SnapshotInstallation {
  for (let start = 0; start < length; start += numbersPerSlice) {
    visit(start, Math.min(start + numbersPerSlice, length))
    yield
  }
}
