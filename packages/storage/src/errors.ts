// eslint-disable-next-line no-restricted-imports -- The numbers of errors are constants, so a simulated run still repeats.
import { constants } from 'node:os'
import {
  CopycatError,
  type CopycatErrorOptions,
  type InstanceTest,
  InvariantError,
  type LogIndex,
  messageOf as plainMessageOf,
  shareClass,
} from '@copycat/utils'

/** An error of the storage. */
export class StorageError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'StorageError')

  constructor(code: string, message: string, options: CopycatErrorOptions = {}) {
    super(code, message, { outcome: 'not-applied', ...options })
  }
}

/** Another process uses this directory. Its code is `COPYCAT_STORAGE_LOCKED`. */
export class StorageLockedError extends StorageError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'StorageLockedError')

  /** Process id of the owner. */
  readonly pid: number

  /** @param host the owner's host name, if it runs in another container or on another machine. */
  constructor(directory: string, pid: number, host?: string) {
    const where = host === undefined ? '' : ` in another container or on another machine (${host})`
    super('COPYCAT_STORAGE_LOCKED', `${directory} is in use by process ${pid}${where}`)
    this.pid = pid
  }
}

/**
 * The directory belongs to another member, or was written in another version of the format. Its code is
 * `COPYCAT_STORAGE_MISMATCH`.
 */
export class StorageMismatchError extends StorageError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'StorageMismatchError')

  constructor(message: string) {
    super('COPYCAT_STORAGE_MISMATCH', message)
  }
}

/**
 * A file that may hold acknowledged entries or votes is corrupt. The member must neither vote nor acknowledge entries. Its code
 * is `COPYCAT_STORAGE_CORRUPTION`.
 */
export class StorageCorruptionError extends StorageError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'StorageCorruptionError')

  readonly file: string
  /** Bytes from the start of the file. */
  readonly offset: number
  /** First entry that cannot be read. 0 when the file holds no entries. */
  readonly index: LogIndex
  /** What is wrong: the message of the error without the file and the offset. */
  readonly problem: string

  constructor(file: string, offset: number, index: LogIndex, problem: string) {
    super(
      'COPYCAT_STORAGE_CORRUPTION',
      `${file} is corrupt at offset ${offset}${index === 0 ? '' : `, entry ${index}`}: ${problem}`,
    )
    this.problem = problem
    this.file = file
    this.offset = offset
    this.index = index
  }
}

/**
 * A read, write or sync of the disk failed. Nothing more becomes durable until the directory is opened again, which verifies it.
 * Its code is `COPYCAT_STORAGE_FAILED`.
 */
export class StorageFailedError extends StorageError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'StorageFailedError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_STORAGE_FAILED', message, { outcome: 'unknown', ...options })
  }
}

/**
 * Runs `work` on a directory or file. An error of the file system, such as `EIO` or `ENOSPC`, becomes a
 * `StorageFailedError` that names the directory and has the original error as `cause`.
 * @param problem the text that follows the directory in the error message, such as 'cannot be opened'.
 */
export async function onDisk<T>(directory: string, problem: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    if (CopycatError.is(error) || error instanceof InvariantError) throw error
    throw new StorageFailedError(`${directory} ${problem}: ${messageOf(error)}`, {
      outcome: 'not-applied',
      cause: error,
    })
  }
}

/** Whether an error of a file system says that the disk is full, or that a quota is used up. Everything else is a failure. */
export function isOutOfSpace(error: unknown): boolean {
  const code = codeOf(error)
  return code === 'ENOSPC' || code === 'EDQUOT' || isUnnamedQuotaError(error)
}

/** Node.js has no name for `EDQUOT`. It calls it an unknown error, so only its number identifies it. */
function isUnnamedQuotaError(error: unknown): boolean {
  return (error as { readonly errno?: unknown } | null | undefined)?.errno === -constants.errno.EDQUOT
}

/** Whether the process or the whole system has run out of file descriptors. */
export function isOutOfDescriptors(error: unknown): boolean {
  const code = codeOf(error)
  return code === 'EMFILE' || code === 'ENFILE'
}

/** Whether the system lacks descriptors, memory or buffers at the moment. Such an error says nothing about the disk. */
export function isShortage(error: unknown): boolean {
  const code = codeOf(error)
  return isOutOfDescriptors(error) || code === 'ENOMEM' || code === 'ENOBUFS' || code === 'EAGAIN'
}

/** The text of an error of a file system. In Node.js, it begins with the code. */
export function messageOf(error: unknown): string {
  if (isUnnamedQuotaError(error)) return 'EDQUOT: disk quota exceeded'
  return plainMessageOf(error)
}

/** The `code` of an error of a file system. Under Jest such errors come from another realm, and are no instances of `Error`. */
export function codeOf(error: unknown): unknown {
  return (error as { readonly code?: unknown } | null | undefined)?.code
}
