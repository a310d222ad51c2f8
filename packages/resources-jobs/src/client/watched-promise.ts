/** A promise that tells when it is awaited. `await` calls `then` only for a subclass. */
class WatchedPromise<V> extends Promise<V> {
  static override readonly [Symbol.species]: PromiseConstructor = Promise

  onAwaited: (() => void) | undefined

  override then<A = V, B = never>(
    onValue?: ((value: V) => A | PromiseLike<A>) | null,
    onError?: ((reason: unknown) => B | PromiseLike<B>) | null,
  ): Promise<A | B> {
    this.onAwaited?.()
    return super.then(onValue, onError)
  }
}

/** Settles as `outcome` does. Its rejection doesn't count as unhandled, because its caller may await it only much later. */
export function watchAwaits<V>(outcome: Promise<V>, onAwaited: () => void): Promise<V> {
  const watched = new WatchedPromise<V>((resolve, reject) => void outcome.then(resolve, reject))
  watched.catch(() => undefined)
  watched.onAwaited = onAwaited
  return watched
}
