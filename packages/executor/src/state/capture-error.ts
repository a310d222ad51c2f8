import { type InstanceTest, messageOf, shareClass } from '@copycat/utils'

/** No snapshot can hold a timer's handle, so without this advice our errors would send its owner from one field to the next. */
export const timerAdvice =
  "Don't keep a timer in any field: find it with executor.scheduled(), or let its handler check whether it still applies"

/**
 * Thrown when the field `state` holds a value that cannot be serialized, or another field has changed. The snapshot fails, so the
 * log is kept, and the state machine keeps running.
 */
export class CaptureError extends Error {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'CaptureError')

  /** Name of the state machine's class. */
  readonly machine: string
  /** The place of the value, such as `state.jobs`. */
  readonly path: string
  /** Why the value cannot be written, such as the serializer's error message. */
  readonly reason: string

  /**
   * @param cause the error of the serializer, or a text.
   * @param remedy the end of the message.
   */
  constructor(
    machine: string,
    path: string,
    cause: unknown,
    remedy: string = "Keep only plain data there, such as a session's id instead of the session, "
      + `or give ${machine} a snapshot() and an install(). ${timerAdvice}`,
  ) {
    const reason = messageOf(cause)
    super(`${machine}.${path} cannot be written to a snapshot: ${reason}. ${remedy}`, { cause })

    this.name = 'CaptureError'
    this.machine = machine
    this.path = path
    this.reason = reason
  }
}
