import type { LogIndex } from '@copycat/utils'

/** What one client did with a key. Its commands are numbered; a read has the number of the last command before it. */
interface Step {
  readonly number: number
  readonly version: LogIndex
}

/** A read that did not show a value which its client had put before. */
export interface Missed {
  readonly read: LogIndex
  readonly put: LogIndex
}

/** Finds strong reads that miss a write which the same client submitted before them. Answers may come in any order. */
export class ProgramOrder {
  private readonly keys = new Map<string, { readonly reads: Step[]; readonly puts: Step[] }>()

  /** A read has shown this version of the key. */
  read(key: string, number: number, version: LogIndex): Missed | undefined {
    const { reads, puts } = this.of(key)
    reads.push({ number, version })
    const put = puts.find((other) => other.number <= number && other.version > version)
    return put === undefined ? undefined : { read: version, put: put.version }
  }

  /** A command has written this version of the key. */
  put(key: string, number: number, version: LogIndex): Missed | undefined {
    const { reads, puts } = this.of(key)
    puts.push({ number, version })
    const read = reads.find((other) => other.number >= number && other.version < version)
    return read === undefined ? undefined : { read: read.version, put: version }
  }

  private of(key: string): { readonly reads: Step[]; readonly puts: Step[] } {
    const known = this.keys.get(key)
    if (known !== undefined) return known

    const steps = { reads: [], puts: [] }
    this.keys.set(key, steps)
    return steps
  }
}
