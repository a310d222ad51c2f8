/**
 * Returns the object that all loaded copies of Copycat share under this name. Two bundles, or the ES and CommonJS builds of one
 * package, each have their own module variables. The copies may be of different releases, so the object's shape must not change.
 * @param initial becomes the shared object if this is the first copy to ask.
 */
export function shareState<T extends object>(name: string, initial: T): T {
  const key = Symbol.for(`copycat.${name}`)
  const shared = Reflect.get(globalThis, key) as T | undefined
  if (shared !== undefined) return shared

  // Unlike an assignment, this does not throw if the application has frozen `globalThis`.
  Reflect.defineProperty(globalThis, key, { value: initial })
  return initial
}
