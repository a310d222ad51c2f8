import { SerializationError } from './errors.ts'

/** Placeholder number of an object whose custom serializer is still running. A reader could not resolve a reference to it yet. */
const unfinished = -1

/** Numbers the objects within one value in writing order, for back-references. A reader numbers them in the same order. */
export class WrittenObjects {
  readonly #numbers = new Map<object, number>()
  readonly #objects: object[] = []

  /** Number of objects so far. */
  get count(): number {
    return this.#objects.length
  }

  /**
   * Returns the sequence number of an object that was written before. Assigns the next number to a new object, and returns
   * undefined.
   */
  find(value: object): number | undefined {
    const number = this.#numbers.get(value)
    if (number === undefined) {
      this.#numbers.set(value, this.#objects.length)
      this.#objects.push(value)
    }
    if (number === unfinished) {
      throw new SerializationError(
        `a ${nameOf(Object.getPrototypeOf(value) as object)} contains itself: `
          + 'add writeObject and readObject to the class instead of a TypeSerializer',
      )
    }
    return number
  }

  /** Marks the object that was added last as unfinished: references to it are refused until `finish` gets the returned number. */
  begin(value: object): number {
    this.#numbers.set(value, unfinished)
    return this.#objects.length - 1
  }

  finish(value: object, number: number): void {
    this.#numbers.set(value, number)
  }

  /** Forgets all objects after the first `count`, because they were not written. */
  forget(count: number): void {
    for (const value of this.#objects.splice(count)) this.#numbers.delete(value)
  }

  clear(): void {
    if (this.#objects.length > 0) this.forget(0)
  }
}

export function nameOf(prototype: object): string {
  const { constructor } = prototype as { constructor?: unknown }
  return typeof constructor === 'function' && constructor.name !== '' ? constructor.name : '(anonymous)'
}
