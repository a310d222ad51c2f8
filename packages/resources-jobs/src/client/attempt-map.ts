/** What the map needs of an attempt. A worker holds no two attempts with the same token at a time. */
interface Tokened {
  readonly token: number
}

interface Slot<A, V> {
  attempt: A | undefined
  value: V | undefined
}

/**
 * A map of a worker's attempts, in the order of insertion, that lets go of those that it deletes.
 *
 * A `Map` whose entries come and go keeps replacing its table. Each former table keeps its entries and refers to the next one, so
 * once one is in V8's old space, all later attempts follow it there with their jobs' data, and stay until a full collection.
 * Here, former tables keep only empty slots.
 */
export class AttemptMap<A extends Tokened, V = void> {
  private readonly slots = new Map<number, Slot<A, V>>()

  get size(): number {
    return this.slots.size
  }

  withToken(token: number): A | undefined {
    return this.slots.get(token)?.attempt
  }

  has(attempt: A): boolean {
    return this.slotOf(attempt) !== undefined
  }

  get(attempt: A): V | undefined {
    return this.slotOf(attempt)?.value
  }

  set(attempt: A, value: V): void {
    const slot = this.slotOf(attempt)
    if (slot === undefined) this.slots.set(attempt.token, { attempt, value })
    else slot.value = value
  }

  /** @returns false if the attempt was not in the map. */
  delete(attempt: A): boolean {
    const slot = this.slotOf(attempt)
    if (slot === undefined) return false

    slot.attempt = slot.value = undefined
    return this.slots.delete(attempt.token)
  }

  /** The map may change during the iteration, as a `Map` may. */
  *keys(): Generator<A, void, undefined> {
    for (const { attempt } of this.slots.values()) yield attempt!
  }

  private slotOf(attempt: A): Slot<A, V> | undefined {
    const slot = this.slots.get(attempt.token)
    return slot?.attempt === attempt ? slot : undefined
  }
}
