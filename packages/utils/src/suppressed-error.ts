const hidden = { writable: true, configurable: true }

/** Has the name and the fields of the engine's class. */
class StandIn extends Error implements SuppressedError {
  declare error: unknown
  declare suppressed: unknown

  static {
    // A minifier renames the class, but the serializer writes its name.
    Object.defineProperty(this, 'name', { value: 'SuppressedError' })
    Object.defineProperty(this.prototype, 'name', { ...hidden, value: 'SuppressedError' })
  }

  constructor(error: unknown, suppressed: unknown, message?: string) {
    super(message)
    Object.defineProperties(this, { error: { ...hidden, value: error }, suppressed: { ...hidden, value: suppressed } })
  }
}

/** The engine's `SuppressedError`, or a class like it in Safari, which has none. */
export const PortableSuppressedError: new (error: unknown, suppressed: unknown, message?: string) => SuppressedError =
  globalThis.SuppressedError ?? StandIn
