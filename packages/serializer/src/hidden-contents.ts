import { isObjectPrototype } from './realms.ts'

// A class can keep its contents in internal slots, in a `WeakMap` or under symbols. Written field by field, its instances would
// all come back empty. No reflection shows that for certain, so these functions look for signs of it.

/** Matches code such as `slots.get(this)`, `this[kHandle]` or `this.#cents`, and functions of the engine. */
const hiddenRead = /(?<!stringify)\(this[,)]|\bthis\[|\bthis\.#|\[native code]/

/**
 * Whether a class is one of the platform's, such as `Blob`, or looks like a polyfill of one. These have a read-only
 * `Symbol.toStringTag`. That alone proves nothing, since an application's subclass of `EventTarget` has one too.
 */
export function isPlatformClass(prototype: object): boolean {
  const chain = prototypeChain(prototype)
  const tag = chain.map((each) => Object.getOwnPropertyDescriptor(each, Symbol.toStringTag)).find(Boolean)
  if (tag?.writable !== false) return false

  // A global that the application has assigned is enumerable.
  const { constructor } = prototype
  const isGlobal =
    Reflect.get(globalThis, constructor.name) === constructor && !Object.keys(globalThis).includes(constructor.name)
  if (isGlobal || /^(Intl|Temporal)\./.test(String(tag.value))) return true

  const usedNames = chain.flatMap((each) => namesUsedIn(each.constructor))
  const usesFields = usedNames.some((name) => !(name in prototype))
  return !usesFields && chain.flatMap(readersOf).some((reader) => hiddenRead.test(sourceOf(reader)))
}

/** Whether instances get this property from a getter. As a listed field, it would be read back as `undefined`. */
export function isGetter(prototype: object, name: string): boolean {
  // A subclass that mentions the name may hide an inherited getter behind a field.
  const owner = prototypeChain(prototype).find((each) => Object.hasOwn(each, name) || sourceOf(each.constructor).includes(name))
  return owner !== undefined && Object.getOwnPropertyDescriptor(owner, name)?.get !== undefined
}

/** Whether registering the class of a value without options might lose its contents. This only chooses the advice in an error. */
export function mayHideContents(value: object, prototype: object): boolean {
  if ('writeObject' in prototype) return false
  if (value instanceof Error) return false

  const fieldCount = Object.keys(value).length
  return fieldCount === 0 || Reflect.ownKeys(value).length > fieldCount
}

/** Whether an object inherits nothing, like those that Fastify makes from query strings. */
export function isEmptyPrototype(prototype: object): boolean {
  return prototypeChain(prototype).every((each) => Reflect.ownKeys(each).length === 0)
}

/** The prototypes of a class and its base classes, without that of `Object`. */
export function prototypeChain(prototype: object | null): object[] {
  if (prototype === null || isObjectPrototype(prototype)) return []
  return [prototype, ...prototypeChain(Object.getPrototypeOf(prototype) as object | null)]
}

/** The getters and methods through which a class shows its contents. */
function readersOf(prototype: object): unknown[] {
  const properties = Object.entries(Object.getOwnPropertyDescriptors(prototype))
  return properties.map(([name, { get, value }]) => (name === 'toJSON' || name === 'toString' ? (value as unknown) : get))
}

/** The names that follow `this.` in a class or function. */
function namesUsedIn(code: unknown): string[] {
  return sourceOf(code).match(/(?<=\bthis\.)[\w$]+/g) ?? []
}

export function sourceOf(code: unknown): string {
  return typeof code === 'function' ? Function.prototype.toString.call(code) : ''
}
