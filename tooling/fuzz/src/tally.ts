import { CopycatError } from '@copycat/utils'

/** Results of one decoder. */
export interface DecoderCounts {
  accepted: number
  /** Number of refused inputs for each error code. */
  refused: Record<string, number>
}

/** Results of all inputs. */
export interface Counts {
  inputs: number
  /** Number of changed frames whose checksum was corrected afterwards. */
  repaired: number
  decoders: Record<string, DecoderCounts>
}

/** Stands for any code, for decoders that throw the error in a message. */
export const carriedError = 'the error that it carries'

/** A decoder ended with an error that is not allowed, or did something else that is wrong. */
export class ViolationError extends Error {
  override readonly name = 'ViolationError'
}

/** Counts the results of decoders, and checks their errors. */
export class Tally {
  readonly counts: Counts = { inputs: 0, repaired: 0, decoders: {} }

  /** The counts of one decoder. */
  of(decoder: string): DecoderCounts {
    return (this.counts.decoders[decoder] ??= { accepted: 0, refused: {} })
  }

  /**
   * Runs a decoder. @param codes allowed error codes.
   * @returns whether it accepted the input.
   * @throws {ViolationError} if it ended with another error.
   */
  decode(decoder: string, codes: readonly string[], run: () => unknown): boolean {
    try {
      run()
    } catch (error) {
      if (error instanceof ViolationError) throw error
      this.refuse(decoder, codes, error)
      return false
    }

    this.of(decoder).accepted++
    return true
  }

  /** Counts an error. @throws {ViolationError} if its code is not one of `codes`. */
  refuse(decoder: string, codes: readonly string[], error: unknown): void {
    const code = CopycatError.is(error) ? codeOf(error, codes) : undefined
    if (code === undefined) {
      throw new ViolationError(
        `${decoder} ended with ${error instanceof Error ? `${error.name}: ${error.message}` : String(error)}`,
        { cause: error },
      )
    }

    const { refused } = this.of(decoder)
    refused[code] = (refused[code] ?? 0) + 1
  }
}

/** Returns the code under which an error is counted, or undefined if it is not allowed. */
function codeOf({ code }: CopycatError, codes: readonly string[]): string | undefined {
  if (codes.includes(code)) return code
  return codes.includes(carriedError) ? carriedError : undefined
}
