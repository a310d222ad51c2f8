import { SerializationError } from './errors.ts'
import { isPlatformClass, prototypeChain, sourceOf } from './hidden-contents.ts'

/** The classes that an error can keep, because every reader has them. */
const errorClasses = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError] as const

/** Matches the use of a private field other than a method, also after a compiler has replaced the field by a `WeakMap`. */
const privateField = /\bthis\.#[\w$]+(?![\w$]|\s*\()|(?:classPrivateField\w*|privateGet|privateSet)\)?\(this,/

/** The source of a constructor that the engine has, such as `Map`. Its instances keep their contents in internal slots. */
const nativeConstructor = /^function \w*\(\) \{\s*\[native code]\s*\}$/

/** Finds the classes whose instances have more than their enumerable fields, even if they have some of these. */
export class PartialObjects {
  /** Reading the source of a class is slow. */
  readonly #isPartial = new WeakMap<object, boolean>()

  /** @throws {SerializationError} if the fields of `value` are only a part of it. */
  check(value: object, prototype: object, name: string): void {
    // The elements of a typed array are enumerable.
    if (ArrayBuffer.isView(value) && 'length' in value) return
    if (!this.#isPartial.getOrInsertComputed(prototype, hidesContents)) return

    throw new SerializationError(
      `an object of class ${name} has private fields or extends a built-in class, so only a part of it would arrive: `
        + 'add toJSON, or register the class with a TypeSerializer',
    )
  }
}

function hidesContents(prototype: object): boolean {
  const constructors = prototypeChain(prototype).filter((each) => Object.hasOwn(each, 'constructor'))
  const sources = constructors.map(({ constructor }) => sourceOf(constructor))
  return sources.some((source) => nativeConstructor.test(source) || privateField.test(source)) || isPlatformClass(prototype)
}

/**
 * Copies an error of an unregistered class to the built-in class that it extends, with its name, message and inner errors.
 * @param fields its enumerable fields.
 */
export function builtinErrorOf(error: Error, fields: Record<string, unknown>): Error {
  const { name, message, cause } = error
  const options = cause === undefined || 'cause' in fields ? {} : { cause }
  const type = errorClasses.find((each) => error instanceof each) ?? Error
  const copy = error instanceof AggregateError ? new AggregateError(error.errors, message, options) : new type(message, options)

  // These are often inherited or not enumerable.
  const { code, error: later, suppressed } = error as Error & Record<string, unknown>
  return Object.assign(copy, {
    ...(name !== copy.name && { name }),
    ...(code !== undefined && { code }),
    ...(suppressed !== undefined && { error: later, suppressed }),
    ...fields,
  })
}
