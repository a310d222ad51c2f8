import { type InstanceTest, shareClass } from '@copycat/utils'

/**
 * An event for many sessions. `session.publish` takes it in place of the event itself. The event is encoded, stored and
 * charged to the quota once. Make a new one for each publishing: later changes of the value do not change the bytes.
 */
export class SharedEvent {
  static readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'SharedEvent')

  readonly #value: unknown
  #bytes: Uint8Array | undefined

  constructor(value: unknown) {
    this.#value = value
  }

  /** Whether {@link bytes} has been called. */
  get isEncoded(): boolean {
    return this.#bytes !== undefined
  }

  /** The bytes of the value. Only the first call uses `encode`. */
  bytes(encode: (value: unknown) => Uint8Array): Uint8Array {
    this.#bytes ??= encode(this.#value)
    return this.#bytes
  }
}
