import { CopycatError, type CopycatErrorOptions, type InstanceTest, shareClass } from '@copycat/utils'

/**
 * The resource of this instance was deleted, and the call had no effect. An instance is tied to the resource that existed when it
 * was opened, so it stays unusable when the path is created again. Call `get` or `create` for a new instance. Its code is
 * `COPYCAT_RESOURCE_DELETED`.
 */
export class ResourceDeletedError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ResourceDeletedError')

  /** The path, if it is known. Servers know the resource only by its number. */
  readonly path: string | undefined

  constructor(path: string | undefined, options: CopycatErrorOptions = {}) {
    const place = path === undefined ? '' : ` at '${path}'`
    super('COPYCAT_RESOURCE_DELETED', `the resource${place} was deleted`, { outcome: 'not-applied', ...options })
    this.path = path
  }
}

/**
 * A client holds the resource (a lock, leadership, permits). Only `force` deletes it, and then the holder loses it without having
 * released it. Its code is `COPYCAT_RESOURCE_HELD`.
 */
export class ResourceHeldError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ResourceHeldError')

  readonly path: string

  constructor(path: string, options: CopycatErrorOptions = {}) {
    super(
      'COPYCAT_RESOURCE_HELD',
      `the resource at '${path}' is held by a client, so it can only be deleted with { force: true }`,
      {
        outcome: 'not-applied',
        ...options,
      },
    )
    this.path = path
  }
}

/** The path holds a resource of another type or version than the requested one. Its code is `COPYCAT_RESOURCE_TYPE`. */
export class ResourceTypeError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'ResourceTypeError')

  readonly path: string
  /** The requested type. */
  readonly requested: string
  /** The type of the existing resource. */
  readonly actual: string

  constructor(path: string, requested: string, actual: string) {
    super('COPYCAT_RESOURCE_TYPE', `the resource at '${path}' is of type ${actual}, not ${requested}`, {
      outcome: 'not-applied',
    })
    this.path = path
    this.requested = requested
    this.actual = actual
  }
}

/**
 * A lock, permit, leadership or job was lost or may have been lost: the session lease has ended, it was released, or the resource
 * was deleted. Another client may hold the resource now. Its code is `COPYCAT_LOCK_LOST`.
 */
export class LockLostError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'LockLostError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_LOCK_LOST', message, { outcome: 'not-applied', ...options })
  }
}

/**
 * A local copy is older than its `maxAge` option allows. Reads work again once it has caught up. Its code is
 * `COPYCAT_STALE_COPY`.
 */
export class StaleCopyError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'StaleCopyError')

  readonly path: string
  /** The age of the copy, in milliseconds. */
  readonly age: number

  constructor(path: string, age: number, maxAge: number) {
    const problem =
      age === Infinity
        ? 'has no confirmed state yet: await its refresh()'
        : `may be ${Math.ceil(age)} ms old, and its maxAge is ${maxAge} ms`
    const message = `the local copy of '${path}' ${problem}`
    super('COPYCAT_STALE_COPY', message, { outcome: 'not-applied' })
    this.path = path
    this.age = age
  }
}
