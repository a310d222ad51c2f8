// `node:vm` and Jest run code in realms of their own, each with its own `Object`, `Date` and `Map`. Under Jest, a date from
// `fs.stat` or `structuredClone` is therefore no instance of the test's `Date`.

/** Whether this is the Object.prototype of any realm. */
export function isObjectPrototype(prototype: object | null): boolean {
  return prototype !== null && Object.getPrototypeOf(prototype) === null && Object.hasOwn(prototype, 'isPrototypeOf')
}

/** Whether this is the Array.prototype of any realm. It is an array itself, unlike the prototype of a subclass. */
export function isArrayPrototype(prototype: object): boolean {
  return Array.isArray(prototype) && isObjectPrototype(Object.getPrototypeOf(prototype) as object | null)
}

/**
 * Maps the prototype of a built-in class from any realm (`node:vm` context) to the same class's prototype in this realm. Returns
 * undefined for subclasses, and for application classes that only share the name of a built-in class.
 */
export function localPrototypeOf(prototype: object): object | undefined {
  const type: unknown = Object.getOwnPropertyDescriptor(prototype, 'constructor')?.value
  if (typeof type !== 'function' || type.prototype !== prototype) return undefined

  const local: unknown = Reflect.get(globalThis, type.name)
  if (typeof local !== 'function' || !Function.prototype.toString.call(type).endsWith('{ [native code] }')) return undefined
  return local.prototype as object
}
