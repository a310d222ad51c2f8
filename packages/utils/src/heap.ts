/** A binary heap whose items can be moved and removed. Each item's `place` is its index in the heap, or -1 if it is not in it. */
export class Heap<T extends { place: number }> {
  private readonly items: T[] = []
  private readonly isBefore: (a: T, b: T) => boolean

  /** @param isBefore whether `a` comes before `b`. The order of equal items is not defined. */
  constructor(isBefore: (a: T, b: T) => boolean) {
    this.isBefore = isBefore
  }

  get size(): number {
    return this.items.length
  }

  /** The item that comes first. */
  get first(): T | undefined {
    return this.items.length === 0 ? undefined : this.items[0]
  }

  /** Adds an item, or moves it after its order has changed. */
  put(item: T): void {
    this.settle(item, item.place < 0 ? this.items.push(item) - 1 : item.place)
  }

  /** @returns whether the item was in the heap. */
  remove(item: T): boolean {
    const { place } = item
    if (place < 0 || this.items[place] !== item) return false

    item.place = -1
    const last = this.items.pop()!
    if (last !== item) this.settle(last, place)
    return true
  }

  /** Removes all items without resetting their `place`, so they must not be added again. */
  clear(): void {
    this.items.length = 0
  }

  /** Sifts an item up or down from position `from` until the heap property holds. */
  private settle(item: T, from: number): void {
    const { items, isBefore } = this
    let index = from
    while (index > 0 && isBefore(item, items[(index - 1) >> 1]!)) index = this.move((index - 1) >> 1, index)

    for (let child = 2 * index + 1; child < items.length; child = 2 * index + 1) {
      if (child + 1 < items.length && isBefore(items[child + 1]!, items[child]!)) child += 1
      if (!isBefore(items[child]!, item)) break
      index = this.move(child, index)
    }

    items[index] = item
    item.place = index
  }

  /**
   * Moves the item at index `from` to index `to`.
   * @returns `from`, which is now free.
   */
  private move(from: number, to: number): number {
    const item = this.items[from]!
    this.items[to] = item
    item.place = to
    return from
  }
}
