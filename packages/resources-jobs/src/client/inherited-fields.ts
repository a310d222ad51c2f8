/** Getters of these names are taken to be harmless, and may need private fields, as those of a `Response` do. */
export const statusNames: readonly string[] = ['status', 'statusCode', 'ok']

/**
 * Reads an inherited field of an error. Nobody has asked for it, so a getter must not consume a response or reveal a secret. It
 * gets a view of the error that has only public data, and that it can't change.
 * @throws if the getter needs more than that, or returns text after it has seen nested text.
 */
export function readInherited(error: object, name: string): unknown {
  let hasSeenNestedText = false

  const viewOf = (object: object): object =>
    new Proxy(object, {
      set: () => false,
      defineProperty: () => false,
      deleteProperty: () => false,
      get(_, key, view) {
        const value: unknown = Reflect.get(object, key, statusNames.includes(key as string) ? object : view)
        if (typeof value === 'function' || ArrayBuffer.isView(value)) throw new TypeError(`${String(key)} is not plain data`)

        if (typeof value === 'string') hasSeenNestedText ||= object !== error || !isListed(error, key)
        return typeof value === 'object' && value !== null ? viewOf(value) : value
      },
    })

  const value: unknown = Reflect.get(error, name, viewOf(error))
  if (typeof value === 'string' && hasSeenNestedText) throw new TypeError(`${name} may hold nested text`)
  return value
}

/** Whether a field shows in logs, as opposed to one that the error hides. */
function isListed(error: object, key: PropertyKey): boolean {
  return Object.getOwnPropertyDescriptor(error, key)?.enumerable !== false
}
