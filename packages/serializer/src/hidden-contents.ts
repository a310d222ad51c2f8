import { isObjectPrototype } from './realms.ts'

// A class can keep its contents in internal slots, in a `WeakMap` or under symbols. Written field by field, its instances would
// all come back empty. No reflection shows that for certain, so these functions look for signs of it.

/**
 * Whether a class looks like one of the platform's, such as `Blob`, or like a polyfill of one. These have a read-only
 * `Symbol.toStringTag`. So does an application's subclass of `EventTarget`, but its source shows that it uses ordinary fields.
 */
export function isPlatformClass(prototype: object): boolean {
  const chain = prototypeChain(prototype)
  const tag = chain.map((each) => Object.getOwnPropertyDescriptor(each, Symbol.toStringTag)).find(Boolean)
  if (tag?.writable !== false) return false

  const { constructor } = prototype
  if (Reflect.get(globalThis, constructor.name) === constructor) return true

  const source = chain.map(sourceOf).join('\n')
  const usedNames = source.match(/(?<=\bthis\.)[\w$]+/g) ?? []
  return usedNames.every((name) => name in prototype) && !source.includes('.assign(this')
}

/** Whether instances get this property from a getter of their class, instead of having it as a field. */
export function isGetter(prototype: object, name: string): boolean {
  for (const each of prototypeChain(prototype)) {
    const property = Object.getOwnPropertyDescriptor(each, name)
    if (property !== undefined) return property.get !== undefined

    // A subclass can hide an inherited getter behind a field.
    if (sourceOf(each).includes(name)) return false
  }

  return false
}

/** Whether registering the class of a value without options might lose its contents. This only chooses the advice in an error. */
export function mayHideContents(value: object, prototype: object): boolean {
  if ('writeObject' in prototype) return false
  if (isPlatformClass(prototype)) return true
  if (value instanceof Error) return false

  const fieldCount = Object.keys(value).length
  return fieldCount === 0 || Reflect.ownKeys(value).length > fieldCount
}

/** Whether an object inherits nothing, like those that Fastify makes from query strings. */
export function isEmptyPrototype(prototype: object): boolean {
  return prototypeChain(prototype).every((each) => Reflect.ownKeys(each).length === 0)
}

/** The prototypes of a class and its base classes, without that of `Object`. */
function prototypeChain(prototype: object | null): object[] {
  if (prototype === null || isObjectPrototype(prototype)) return []
  return [prototype, ...prototypeChain(Object.getPrototypeOf(prototype) as object | null)]
}

function sourceOf({ constructor }: object): string {
  return typeof constructor === 'function' ? Function.prototype.toString.call(constructor) : ''
}
