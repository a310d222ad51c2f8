/**
 * A queue for each client. Clients are served round robin, so one with many items delays the others by one item each.
 * @experimental
 */
export class FairQueue<Client, Item> {
  /** The queued items of each client, least recently served client first. A client without items has no entry. */
  private readonly lists = new Map<Client, Item[]>()

  get isEmpty(): boolean {
    return this.lists.size === 0
  }

  /** Whether items of this client wait. */
  has(client: Client): boolean {
    return this.lists.has(client)
  }

  /**
   * The clients with items, in the order in which they are due. A client that is served during the iteration and has more items
   * comes again at the end.
   */
  clients(): IterableIterator<Client> {
    return this.lists.keys()
  }

  /** Appends an item to its client's queue. */
  push(client: Client, item: Item): void {
    const list = this.lists.get(client)
    if (list === undefined) this.lists.set(client, [item])
    else list.push(item)
  }

  /** Puts an item back before the others of its client. */
  unshift(client: Client, item: Item): void {
    const list = this.lists.get(client)
    if (list === undefined) this.lists.set(client, [item])
    else list.unshift(item)
  }

  /** Removes the first item of a client, and moves that client to the end of the rotation. */
  shift(client: Client): Item | undefined {
    const list = this.lists.get(client)
    if (list === undefined) return undefined

    const item = list.shift()
    this.lists.delete(client)
    if (list.length > 0) this.lists.set(client, list)
    return item
  }

  /** Removes all items, and returns them client by client. */
  clear(): Item[] {
    const items = [...this.lists.values()].flatMap((list) => list)
    this.lists.clear()
    return items
  }
}
