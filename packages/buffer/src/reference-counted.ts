/**
 * An object with a resource, for example pooled memory or a file. The resource is released together with the last reference. Code
 * that keeps the object for longer than one call must acquire a reference, and release it later.
 */
export interface ReferenceCounted {
  /** Number of references: 1 at first, 0 after the resource was released. */
  readonly references: number
  /**
   * Adds a reference.
   * @throws {ReleasedBufferError} if the resource was already released.
   */
  acquire(): this
  /**
   * Removes a reference. The last one releases the resource.
   * @returns whether it was the last one.
   * @throws {ReleasedBufferError} if the resource was already released: the caller has released too often.
   */
  release(): boolean
  /** Releases the resource, regardless of the number of references. Further calls do nothing. */
  close(): void
}
