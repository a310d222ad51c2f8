import { DistributedMap } from '@copycat/resources-collections'
import { type Actor, type Calls, deadline } from './calls.ts'

const keys = ['a', 'b', 'c']
const limits = { timeout: deadline }
const stepsPerRound = 6

/** A write that was submitted, and what it leaves under its keys. */
interface Write {
  readonly kind: string
  readonly keys: readonly string[]
  readonly value: number | undefined
  hasSucceeded: boolean
}

/** A successful read of a key, which was submitted after `writesBefore` writes of its round. */
interface Read {
  readonly key: string
  readonly value: number | undefined
  readonly writesBefore: number
}

/** Clients that write and read a map of their own without awaiting anything. Each read must see the writes before it. */
export class OwnWrites {
  private readonly calls: Calls
  private readonly paths = new Map<Actor, string>()
  private lastValue = 0

  constructor(calls: Calls) {
    this.calls = calls
  }

  async act(actor: Actor): Promise<void> {
    const { random, world } = actor
    const path = this.paths.get(actor) ?? `/own-writes/${this.paths.size}`
    this.paths.set(actor, path)

    // Two instances, because a read must also see what was written through another one.
    const open = () => this.calls.create(path, DistributedMap<string, number>, actor)
    const [writer, reader] = await Promise.all([open(), open()])
    if (writer === undefined || reader === undefined) return

    const writes: Write[] = []
    const reads: Read[] = []
    const pending: Promise<unknown>[] = []
    for (let step = 0; step < stepsPerRound; step++) {
      pending.push(this.write(writer, actor, writes))
      if (random.chance(1, 2)) await world.sleep(random.integer(5))

      const key = random.pick(keys)
      const writesBefore = writes.length
      const read = async (): Promise<void> => {
        const value = await reader.get(key, limits)
        reads.push({ key, value, writesBefore })
      }
      pending.push(this.calls.attempt('get', actor, read))
      if (random.chance(1, 2)) await world.sleep(random.integer(20))
    }

    await Promise.all(pending)
    for (const read of reads) this.check(read, writes, actor)
  }

  private write(map: DistributedMap<string, number>, actor: Actor, writes: Write[]): Promise<void> {
    const { random, resources } = actor
    const key = random.pick(keys)
    const value = ++this.lastValue
    const entries = keys.map((each): [string, number] => [each, value])
    const { send, ...effect } = random.pick<Omit<Write, 'hasSucceeded'> & { readonly send: () => Promise<unknown> }>([
      { kind: 'set', keys: [key], value, send: () => map.set(key, value, limits) },
      { kind: 'delete', keys: [key], value: undefined, send: () => map.delete(key, limits) },
      { kind: 'setAll', keys, value, send: () => map.setAll(entries, limits) },
      { kind: 'clear', keys, value: undefined, send: () => map.clear(limits) },
      {
        kind: 'transaction',
        keys: [key],
        value,
        send: () => resources.transaction((t) => t.on(map).set(key, submit().value!), limits),
      },
    ])

    // A transaction runs again in a new session if its first run had no effect, so each run is a write of its own.
    let latest: Write
    const submit = (): Write => {
      latest = { ...effect, hasSucceeded: false }
      writes.push(latest)
      return latest
    }

    return this.calls.attempt(effect.kind, actor, async () => {
      if (effect.kind !== 'transaction') submit()
      await send()
      latest.hasSucceeded = true
    })
  }

  /** A read shows the last successful write before it, or any later write. */
  private check({ key, value, writesBefore }: Read, writes: readonly Write[], { name }: Actor): void {
    const last = writes.slice(0, writesBefore).findLastIndex((write) => write.hasSucceeded && write.keys.includes(key))
    if (last === -1) return
    if (writes.slice(last).some((write) => write.keys.includes(key) && write.value === value)) return

    this.calls.ports.fail(
      'program-order',
      `${name} read ${value} under '${key}', and missed its own earlier ${writes[last]!.kind}`,
    )
  }
}
