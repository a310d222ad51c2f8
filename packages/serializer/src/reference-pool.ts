import { ReleasedBufferError } from '@copycat/buffer'
import type { ReferenceCounted } from '@copycat/buffer'
import type { TypePool } from './type-serializer.ts'

/** Maximum unused objects in a pool. Further ones are left to the garbage collector. */
const maxIdle = 256

/**
 * A pool of objects of one class. The serializer reads into them again and again. To use a pool, make it the static field `pool`
 * of the class, or pass it to `register`. An acquired object still has the fields of its previous use.
 */
export class ReferencePool<T extends PooledObject> implements TypePool<T> {
  readonly #create: (pool: ReferencePool<T>) => T
  readonly #idle: T[] = []

  /** @param create creates an object. It must pass this pool to the constructor of `PooledObject`. */
  constructor(create: (pool: ReferencePool<T>) => T) {
    this.#create = create
  }

  /** Number of unused objects. */
  get idle(): number {
    return this.#idle.length
  }

  acquire(): T {
    const object = this.#idle.pop()
    if (object === undefined) return this.#create(this)

    object.revive()
    return object
  }

  /** For {@link PooledObject}: returns an object without references to the pool. */
  recycle(object: T): void {
    if (this.#idle.length < maxIdle) this.#idle.push(object)
  }
}

/** The part of a {@link ReferencePool} that takes objects back. */
interface Recycler {
  recycle(object: PooledObject): void
}

/**
 * A reference-counted object that returns to its pool when its last reference is released. Do not use the object after that,
 * because the pool may already have reused it for another value.
 */
export abstract class PooledObject implements ReferenceCounted {
  readonly #home: Recycler
  #references = 1

  /** @param pool the pool to which the object returns. */
  constructor(pool: Recycler) {
    this.#home = pool
  }

  get references(): number {
    return this.#references
  }

  /** @throws {ReleasedBufferError} if the object has returned to its pool. */
  acquire(): this {
    this.#check()
    this.#references++
    return this
  }

  /** @throws {ReleasedBufferError} if the object has returned to its pool. */
  release(): boolean {
    this.#check()
    this.#references--
    if (this.#references > 0) return false

    this.#home.recycle(this)
    return true
  }

  close(): void {
    if (this.#references === 0) return

    this.#references = 0
    this.#home.recycle(this)
  }

  /** Calls {@link close} at the end of a `using` block. */
  [Symbol.dispose](): void {
    this.close()
  }

  /** Called by the pool when it reuses this object: resets the reference count to 1. */
  revive(): void {
    this.#references = 1
  }

  #check(): void {
    if (this.#references === 0) throw new ReleasedBufferError()
  }
}
