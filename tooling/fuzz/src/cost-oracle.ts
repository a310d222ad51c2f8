/** An input is too costly if it takes this many times the median of its size. */
const costlyFactor = 50
/** The fastest of this many repetitions counts. Among millions of harmless inputs, some are slow several times in a row. */
const maxRepetitions = 100
/** Number of recent times from which a median is taken. */
const maxKept = 127
/** Number of times before a median is trusted. */
const minKept = 31

/** The recent times of inputs of about the same size. */
interface SizeClass {
  readonly times: number[]
  next: number
  median: number
}

/** Finds inputs that take much longer than others of their size. */
export class CostOracle {
  readonly #classes = new Map<string, SizeClass>()

  /**
   * @param target what the input was passed to. Only inputs of the same target are compared.
   * @param size length in bytes.
   * @param time of the first run, in milliseconds.
   * @param repeat runs the input again, and returns the time.
   * @returns what is wrong, if the input is too costly.
   */
  judge(target: string, size: number, time: number, repeat: () => number): string | undefined {
    const name = `${target} ${Math.ceil(Math.log2(size + 1))}`
    let found = this.#classes.get(name)
    if (found === undefined) this.#classes.set(name, (found = { times: [], next: 0, median: 0 }))

    const { times, median } = found
    if (times.length >= minKept) {
      const limit = median * costlyFactor
      let fastest = time
      for (let left = maxRepetitions; left > 0 && fastest > limit; left--) fastest = Math.min(fastest, repeat())

      if (fastest > limit)
        return `an input of ${size} bytes took ${fastest.toFixed(2)} ms, others of its size ${median.toFixed(4)} ms`
    }

    times[found.next] = time
    found.next = (found.next + 1) % maxKept

    // Sorting for each input would take longer than most inputs.
    if (found.next % minKept === 0) found.median = [...times].sort((a, b) => a - b)[times.length >> 1]!
    return undefined
  }
}
