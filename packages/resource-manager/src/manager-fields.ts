import { HeapBuffer } from '@copycat/buffer'
import { isResourcePath } from '@copycat/core'
import { readForce } from '@copycat/core/internal'
import { isWireName, UnknownOperationError } from '@copycat/protocol'

// Servers read the fields of the resource manager's operations with these functions. `ManagerTag` describes the formats.

/** The fields of a `create`. */
export interface CreateFields {
  readonly path: string
  readonly type: string
  /** Whether the client asks for an empty defined resource, in order to restore it. */
  readonly isForRestore: boolean
}

export function readCreate(bytes: Uint8Array, start: number, end: number): CreateFields {
  return read(bytes, start, end, (input) => {
    const path = input.readString()
    if (!isResourcePath(path)) throw new RangeError('the path of the resource is invalid')

    const type = input.readString()
    const isForRestore = readForce(input)
    if (isForRestore && (!isWireName(type) || type === 'copycat')) throw new RangeError('the type of the resource is invalid')
    return { path, type, isForRestore }
  })
}

/** The fields of a `preparedCreate`. Its outcome lies between `outcomeStart` and `end`, and may be empty. */
export function readPreparedCreate(
  bytes: Uint8Array,
  start: number,
  end: number,
): { path: string; type: string; outcomeStart: number } {
  const input = HeapBuffer.wrap(bytes.subarray(start + 1, end))
  return { path: input.readString(), type: input.readString(), outcomeStart: end - input.remaining }
}

export function readDeletion(bytes: Uint8Array, start: number, end: number): { path: string; force: boolean } {
  return read(bytes, start, end, (input) => ({ path: input.readString(), force: readForce(input) }))
}

export function readKeysQuery(
  bytes: Uint8Array,
  start: number,
  end: number,
): { prefix: string; after: string; maxCount: number } {
  return read(bytes, start, end, (input) => ({
    prefix: input.readString(),
    after: input.readString(),
    maxCount: input.readVarint(),
  }))
}

export function readPath(bytes: Uint8Array, start: number, end: number): string {
  return read(bytes, start, end, (input) => input.readString())
}

/**
 * Reads all fields after the tag.
 * @throws {UnknownOperationError} when they are malformed.
 */
function read<T>(bytes: Uint8Array, start: number, end: number, fields: (input: HeapBuffer) => T): T {
  try {
    const input = HeapBuffer.wrap(bytes.subarray(start + 1, end))
    const result = fields(input)
    if (input.remaining > 0) throw new RangeError(`${input.remaining} bytes are left over`)
    return result
  } catch (error) {
    throw malformed(error)
  }
}

export function malformed(cause: unknown): UnknownOperationError {
  if (cause instanceof UnknownOperationError) return cause
  return new UnknownOperationError('an operation of the resource manager is malformed', { cause })
}
