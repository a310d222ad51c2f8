/** A class, also one whose constructor is abstract or private. */
interface Class {
  readonly prototype: object
}

/** The signature of `Symbol.hasInstance`. */
export type InstanceTest = (value: unknown) => boolean

/**
 * Makes `instanceof` work between the copies of a package in one process. npm may install two versions, and Node.js may load the
 * ES module and the CommonJS file of one version: each copy then has a class of its own. All of them put the same brand on their
 * prototype. Subclasses inherit the brand, so their objects are recognised too. For a subclass without its own brand,
 * `instanceof` checks the prototype chain as usual.
 *
 * The call is the value of a static field and is marked as pure, so that bundlers still drop unused classes.
 *
 * @param name the class's name in the source. Error classes get it as their `name` again, because bundlers rename classes.
 * @param id must be unique among all shared classes, and stay the same in later versions.
 */
export function shareClass(type: Class, name: string, id: string = name): InstanceTest {
  const brand = Symbol.for(`copycat.${id}`)
  // Restore the name only for error classes, because V8 reads the static fields of a renamed class more slowly.
  if (type.prototype instanceof Error) Object.defineProperty(type, 'name', { value: name })
  Object.defineProperty(type.prototype, brand, { value: true })

  return function (this: unknown, value: unknown): boolean {
    if (this !== type) return Reflect.apply(Function.prototype[Symbol.hasInstance], this, [value])
    return typeof value === 'object' && value !== null && brand in value
  }
}
