import type { NumberMap } from '@copycat/kit'
import type { Snapshottable } from '@copycat/state-machine'
import { type Failure, failureField, failureLimits } from '../../formats/failures.ts'
import { decodeError } from '../../formats/stored-error.ts'
import type { JobError } from '../../job-types.ts'
import { recordMap } from '../tables.ts'

/** The last failed attempts of each job. They are kept apart from the jobs, so that a job without any pays nothing. */
export class FailureHistory {
  /** Keyed by job id and a number that rises with each failure. */
  private readonly failures: NumberMap<Failure> = recordMap(failureField)

  get parts(): Snapshottable[] {
    return [this.failures]
  }

  /** Oldest first. */
  of(id: number): Failure[] {
    const found: Failure[] = []
    for (let entry = this.failures.ceiling(id); entry?.key === id; entry = this.failures.higher(id, entry.subkey))
      found.push(entry.value)
    return found
  }

  /** @param mustNotGrow only replaces the oldest failure, because reports bypass the quota. */
  add(id: number, failure: Failure, mustNotGrow: boolean = false): void {
    const count = this.of(id).length
    if (count === 0 && mustNotGrow) return

    const first = count === 0 ? 0 : this.failures.ceiling(id)!.subkey
    this.failures.set(id, failure, first + count)
    if (count === failureLimits.count || mustNotGrow) this.failures.delete(id, first)
  }

  remove(id: number): void {
    for (let entry = this.failures.ceiling(id); entry?.key === id; entry = this.failures.ceiling(id))
      this.failures.delete(id, entry.subkey)
  }
}

/** The first line of a stored error, shortened. This text is stored, so it decides replicated state. */
export function briefError(stored: string): string {
  return Array.from(firstLineOf(decodeError(stored))).join('')
}

/** Like {@link briefError}, followed by the error's causes. Each gets an equal share of the bytes that a failure can store. */
export function briefErrorWithCauses(stored: string): string {
  const separator = '; caused by '
  const lines: string[] = []
  for (let error: JobError | undefined = decodeError(stored); error !== undefined; error = error.cause)
    lines.push(firstLineOf(error))

  const available = 3 * failureLimits.errorLength - separator.length * (lines.length - 1)
  const buffer = new Uint8Array(Math.floor(available / lines.length))
  const shortened = lines.map((line) => line.slice(0, new TextEncoder().encodeInto(line, buffer).read))
  return Array.from(shortened.join(separator)).join('')
}

/** Rebuild the result from its characters before storing it: in V8, a sliced string keeps the whole original in memory. */
function firstLineOf({ name, code, message }: JobError): string {
  const text = `${name}${code === undefined ? '' : ` [${code}]`}${message === '' ? '' : `: ${message}`}`
  return text.split('\n', 1)[0]!.slice(0, failureLimits.errorLength).toWellFormed()
}
