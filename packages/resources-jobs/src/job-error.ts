/** What a handler has thrown, as plain data of at most 4 KiB. A queue that is over quota keeps only the name. */
export interface JobError {
  readonly name: string
  readonly message: string
  /** Such as `ECONNRESET`, if the error had one. */
  readonly code?: string
  /** Without the frames of Copycat itself. */
  readonly stack?: string
  readonly cause?: JobError
  /** Of a `SuppressedError`: the error that was thrown first. Its `cause` is that of the disposal. */
  readonly suppressed?: JobError
}
