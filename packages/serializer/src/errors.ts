import { CopycatError, type InstanceTest, shareClass } from '@copycat/utils'

/**
 * A value cannot be written, or bytes are not a valid value. `writeObject` has then written nothing to its output, and
 * `readObject` has not moved the position of its input. Its code is `COPYCAT_SERIALIZATION`.
 */
export class SerializationError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'SerializationError')

  constructor(message: string, cause?: unknown) {
    super('COPYCAT_SERIALIZATION', message, { outcome: 'not-applied', cause })
  }
}

/** An operation has more array items and fields than a server reads. */
export class TooManyPartsError extends SerializationError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'TooManyPartsError')
}

/**
 * A type cannot be registered, because its class, id or name is already registered, the id is reserved or invalid, or the class
 * cannot be written. Also thrown for a manifest with modules that cannot be loaded. Its code is `COPYCAT_REGISTRATION`.
 */
export class RegistrationError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'RegistrationError')

  constructor(message: string, cause?: unknown) {
    super('COPYCAT_REGISTRATION', message, { outcome: 'not-applied', cause })
  }
}
