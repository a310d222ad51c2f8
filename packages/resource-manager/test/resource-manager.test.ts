import { type ReadOptions, Resource, ResourceClient, ResourceDeletedError, ResourceTypeError } from '@copycat/core'
import { Command, Query, ScheduledCommand } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { type ClientSession, type Commit, type Executor, StateMachine } from '@copycat/state-machine'
import { HaltError } from '@copycat/state-machine/runtime'
import { CopycatError, type Logger, type SessionId, silentLogger } from '@copycat/utils'
import { describe, expect, expectTypeOf, it, vi } from 'vitest'
import { ResourceManager } from '../src/index.ts'
import { StateMachineClient, StateMachineCluster } from '../src/testing/index.ts'

class Add extends ScheduledCommand<number> {
  static readonly clientsMaySend = true
  static readonly operation = 'add'
  readonly amount: number

  constructor(amount: number) {
    super()
    this.amount = amount
  }
}

class AddLater extends Command {
  static readonly operation = 'addLater'
  readonly amount: number
  readonly delay: number

  constructor(amount: number, delay: number) {
    super()
    this.amount = amount
    this.delay = delay
  }
}

class Fail extends Command {
  static readonly operation = 'fail'
}

class Value extends Query<number> {
  static readonly operation = 'value'
}

class Unheard extends Command {
  static readonly operation = 'unheard'
}

class CounterStateMachine extends StateMachine {
  readonly state = { value: 0, ended: [] as SessionId[] }

  configure(executor: Executor): void {
    executor.register(Add, this.add)
    executor.register(Value, () => this.state.value)
    executor.register(AddLater, ({ operation: { amount, delay } }) => {
      executor.schedule(delay, new Add(amount))
    })
    executor.register(Fail, () => {
      this.state.value += 1000
      throw new Error('no such luck')
    })
  }

  add({ operation }: Commit<Add>): number {
    if (operation.amount === 13) throw new Error('unlucky')
    this.state.value += operation.amount
    return this.state.value
  }

  override onExpire(): void {
    throw new Error('a hook that fails')
  }

  override onUnregister({ id }: ClientSession): void {
    this.state.value = -id
  }
}

class Counter extends Resource {
  static readonly type: string = 'counter'

  static stateMachine(): StateMachine {
    return new CounterStateMachine()
  }

  add(amount: number): Promise<number> {
    return this.submit(new Add(amount))
  }

  addLater(amount: number, delay: number): Promise<void> {
    return this.submit(new AddLater(amount, delay))
  }

  fail(): Promise<void> {
    return this.submit(new Fail())
  }

  unheard(): Promise<void> {
    return this.submit(new Unheard())
  }

  value(options?: ReadOptions): Promise<number> {
    return this.submit(new Value(), options)
  }
}

class Other extends Counter {
  static override readonly type = 'other'
}

class Newer extends Counter {
  static override readonly type = 'newer-counter'
}

function cluster(types: ConstructorParameters<typeof ResourceManager>[0] = [Counter, Other], logger: Logger = silentLogger) {
  const manager = new ResourceManager(types, { logger })
  const machines = new StateMachineCluster(manager)
  const client = new StateMachineClient(machines)
  return { manager, machines, client, copycat: new ResourceClient(client, new Serializer()) }
}

describe('ResourceManager', () => {
  it('creates a resource once, however often create is called', async () => {
    const { copycat } = cluster()
    const first = await copycat.create('/a', Counter)
    expectTypeOf(first).toEqualTypeOf<Counter>()

    const second = await copycat.create('/a', Counter)
    expect(await first.add(1)).toBe(1)
    expect(await second.add(2)).toBe(3)
    expect(await first.value()).toBe(3)

    const found = await copycat.get('/a', Counter)
    expect(await found?.value()).toBe(3)
    expect(first.path).toBe('/a')
  })

  it('answers exists, typeOf and get', async () => {
    const { copycat } = cluster()
    expect(await copycat.exists('/a')).toBe(false)
    expect(await copycat.typeOf('/a')).toBeUndefined()
    expect(await copycat.get('/a', Counter)).toBeUndefined()

    await copycat.create('/a', Counter)
    expect(await copycat.exists('/a')).toBe(true)
    expect(await copycat.typeOf('/a')).toBe(Counter.type)
    expect(await copycat.delete('/a')).toBe(true)
    expect(await copycat.exists('/a')).toBe(false)
    expect(await copycat.delete('/a')).toBe(false)
  })

  it('keeps old instances unusable when the path of a deleted resource is created again', async () => {
    const { copycat } = cluster()
    const old = await copycat.create('/a', Counter)

    await old.add(5)
    await copycat.delete('/a')

    const error = await old.add(1).catch((reason: unknown) => reason)
    expect(error).toBeInstanceOf(ResourceDeletedError)
    expect(error).toMatchObject({ code: 'COPYCAT_RESOURCE_DELETED', outcome: 'not-applied', path: '/a' })
    expect((error as Error).message).toBe("the resource at '/a' was deleted")

    const fresh = await copycat.create('/a', Counter)
    expect(await fresh.value()).toBe(0)
    await expect(old.add(1)).rejects.toBeInstanceOf(ResourceDeletedError)
    await expect(old.value()).rejects.toBeInstanceOf(ResourceDeletedError)
    expect(await fresh.value()).toBe(0)
  })

  it('decodes plain and forced deletions, and refuses malformed ones', async () => {
    const { client, copycat } = cluster()
    const send = (...bytes: readonly number[]): Promise<number | undefined> =>
      client.submitCommand(
        (out) => out.writeBytes(Uint8Array.from(bytes)),
        (result) => result?.[0],
      )

    const path = [2, 47, 97]
    await copycat.create('/a', Counter)
    expect(await send(2, ...path)).toBe(1)

    await copycat.create('/a', Counter)
    expect(await send(2, ...path, 1)).toBe(1)

    await copycat.create('/a', Counter)
    for (const end of [[0], [2], [1, 1]])
      await expect(send(2, ...path, ...end)).rejects.toMatchObject({ code: 'COPYCAT_UNKNOWN_OPERATION' })
    expect(await copycat.exists('/a')).toBe(true)
  })

  it('names both types when the path holds another one', async () => {
    const { copycat } = cluster()

    await copycat.create('/a', Counter)
    for (const call of [copycat.create('/a', Other), copycat.get('/a', Other)]) {
      const error = await call.catch((reason: unknown) => reason)
      expect(error).toBeInstanceOf(ResourceTypeError)
      expect(error).toMatchObject({
        code: 'COPYCAT_RESOURCE_TYPE',
        outcome: 'not-applied',
        requested: 'other',
        actual: 'counter',
      })
      expect((error as Error).message).toBe("the resource at '/a' is of type counter, not other")
    }

    const found = await copycat.get('/a', Counter)

    expect(await found?.value()).toBe(0)
  })

  it('refuses to log a create of a type that a voter does not know', async () => {
    const { copycat, manager, machines } = cluster([Counter])
    await expect(copycat.create('/b', Other)).rejects.toMatchObject({ code: 'COPYCAT_UNKNOWN_RESOURCE', outcome: 'not-applied' })
    await expect(copycat.create('/b', Newer)).rejects.toMatchObject({ code: 'COPYCAT_UNKNOWN_RESOURCE' })
    expect(machines.index).toBe(1)

    manager.attach({ publish: () => {}, unavailableReasons: () => new Map([['counter', { message: 'member 3 lacks it' }]]) })
    const bytes = createBytes('/b', 'counter')
    const refusal = manager.admit(bytes, 0, bytes.length)
    expect(refusal).toMatchObject({ message: 'member 3 lacks it' })
    expect(CopycatError.is(refusal, 'COPYCAT_UNKNOWN_RESOURCE')).toBe(true)
  })

  it('lets create wait while the leader only has to log a type that all members have', async () => {
    const { copycat, manager } = cluster([Counter])
    const activating = new Map([['counter', { message: 'not yet', isActivating: true }]])
    const unavailableReasons = vi.fn((): typeof activating => new Map())
    unavailableReasons.mockReturnValueOnce(activating).mockReturnValueOnce(activating)
    manager.attach({ publish: () => {}, unavailableReasons })

    const created = await copycat.create('/a', Counter)
    expect(await created.value()).toBe(0)
  })

  it('stops the server at a committed create of a type that it does not know', () => {
    const { manager } = cluster([Counter])

    const bytes = createBytes('/b', 'strange')

    expect(() => manager.command(bytes, 0, bytes.length, { index: 7, time: 0 }, 1)).toThrow(HaltError)
    expect(() => manager.command(bytes, 0, bytes.length, { index: 7, time: 0 }, 1)).toThrow(/entry 7 .*strange/)
  })

  it('a handler that throws disturbs no other resource, and its own only by what it had changed (Z12)', async () => {
    const { copycat } = cluster()
    const bad = await copycat.create('/bad', Counter)
    const good = await copycat.create('/good', Counter)

    await good.add(1)

    await expect(bad.fail()).rejects.toMatchObject({
      code: 'COPYCAT_APPLICATION',
      outcome: 'applied',
      message: 'Error: no such luck',
    })
    expect(await good.add(1)).toBe(2)
    expect(await bad.value()).toBe(1000)
    await expect(bad.unheard()).rejects.toMatchObject({ code: 'COPYCAT_UNKNOWN_OPERATION', outcome: 'not-applied' })
    expect(await bad.add(1)).toBe(1001)
  })

  it('a timer or hook that throws is reported and holds up no other (Z12)', async () => {
    const errors: unknown[] = []
    const { copycat, machines } = cluster(undefined, { ...silentLogger, error: (_message, details) => errors.push(details) })
    const bad = await copycat.create('/bad', Counter)
    const good = await copycat.create('/good', Counter)

    await bad.addLater(13, 10)
    await good.addLater(4, 10)
    machines.advance(10)
    expect(await good.value()).toBe(4)
    expect(errors).toMatchObject([{ message: 'unlucky' }])

    const user = new StateMachineClient(machines)
    const resources = new ResourceClient(user, new Serializer())
    const badHandle = await resources.get('/bad', Counter)
    await badHandle!.add(0)

    const goodHandle = await resources.get('/good', Counter)
    await goodHandle!.add(0)
    machines.endSession(user.session, 'expired')
    expect(errors).toHaveLength(3)
    expect(await good.value()).toBe(4)
  })

  it('notifies the resources that a session has used of its end, and no others', async () => {
    const { copycat, machines } = cluster()
    const used = await copycat.create('/used', Counter)
    const unused = await copycat.create('/unused', Other)
    const deleted = await copycat.create('/deleted', Counter)
    const user = new StateMachineClient(machines)
    const resources = new ResourceClient(user, new Serializer())

    const usedHandle = await resources.get('/used', Counter)
    await usedHandle!.add(1)
    const deletedHandle = await resources.get('/deleted', Counter)
    await deletedHandle!.add(1)

    const unusedHandle = await resources.get('/unused', Other)
    await unusedHandle!.value()
    await copycat.delete(deleted.path)
    machines.endSession(user.session, 'closed')

    expect(await used.value()).toBe(-user.session)
    expect(await unused.value()).toBe(0)
  })

  it('fires the timers of all resources in one order, but not those of a deleted one', async () => {
    const { copycat, machines, manager } = cluster()
    const kept = await copycat.create('/kept', Counter)
    const deleted = await copycat.create('/deleted', Counter)

    await deleted.addLater(1, 5)
    await kept.addLater(2, 50)
    expect(manager.nextDue).toBe(machines.time + 5)

    await copycat.delete(deleted.path)
    expect(manager.nextDue).toBe(machines.time + 50)

    machines.advance(49)
    expect(await kept.value()).toBe(0)

    machines.advance(1)
    expect(await kept.value()).toBe(2)
    expect(manager.nextDue).toBe(Infinity)
  })

  it('lists paths by prefix and in order, also over several pages', { tags: 'heavy' }, async () => {
    const { copycat } = cluster()
    const paths = Array.from({ length: 2100 }, (_, at) => `/many/${at}`)

    for (const path of ['/z', '/a', '/ab', '/a/b', ...paths]) await copycat.create(path, Counter)
    await copycat.delete('/z')

    expect(await copycat.keys('/a')).toEqual(['/a', '/a/b', '/ab'])
    expect(await copycat.keys('/many/')).toEqual(paths.sort())
    expect(await copycat.keys()).toHaveLength(2103)
    expect(await copycat.keys('/none')).toEqual([])
  })

  it('rejects invalid paths and types at once', async () => {
    const { copycat, machines } = cluster()
    for (const path of ['', 'a', 'a/b', `/${'x'.repeat(1024)}`, '/\ud800', undefined as never]) {
      for (const call of [
        copycat.exists(path),
        copycat.get(path, Counter),
        copycat.create(path, Counter),
        copycat.delete(path),
      ]) {
        await expect(call).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: 'path' })
      }
    }

    for (const prefix of ['/\ud800', null as never]) {
      await expect(copycat.keys(prefix)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION', option: 'prefix' })
    }
    await expect(copycat.create('/a', class {} as never)).rejects.toMatchObject({ code: 'COPYCAT_CONFIGURATION' })
    expect(machines.index).toBe(1)

    const longest = `/${'ä'.repeat(1023)}`
    await copycat.create(longest, Counter)
    expect(await copycat.keys()).toEqual([longest])
  })

  it('answers malformed operations the same on every server, and admits none that it recognises', () => {
    const { manager } = cluster()
    const position = { index: 1, time: 0 }

    for (const bytes of [[], [0], [99], [1], [1, 2, 97, 98], [4, 1, 2], [2, 200, 1], [3, 1], [5], [7, 1]]) {
      const payload = Uint8Array.from(bytes)

      // No leader admits an unknown command. If one is in the log, the leader has had newer code.
      const isKnown = bytes.length === 0 || [1, 2, 4].includes(bytes[0]!)
      expect(() => manager.command(payload, 0, payload.length, position, 1)).toThrow(isKnown ? CopycatError : HaltError)
      expect(() => manager.query(payload, 0, payload.length, position, 1)).toThrow(CopycatError)
    }
    for (const bytes of [[], [0], [99], [1], [1, 2, 97, 98], [5, 2, 47, 97], [8]]) {
      expect(manager.admit(Uint8Array.from(bytes), 0, bytes.length)).toBeInstanceOf(CopycatError)
    }

    const command = Uint8Array.from([4, 250, 255, 255, 255, 255, 255, 31, 0, 1, 97])
    expect(() => manager.command(command, 0, command.length, position, 1)).toThrow(ResourceDeletedError)
  })

  it('refuses classes that are no resource types', () => {
    class Nameless extends Counter {
      static override readonly type = 'with space'
    }

    class Zero extends Counter {
      static readonly version = 1
    }

    for (const types of [[Nameless], [Zero], [Counter, Counter], [class {} as never], [undefined as never]]) {
      expect(() => new ResourceManager(types)).toThrow(expect.objectContaining({ code: 'COPYCAT_CONFIGURATION' }))
    }
    expect(new ResourceManager([Counter, Newer]).resourceTypes).toEqual(['counter', 'newer-counter'])
  })
})

describe('Resource', () => {
  it('rejects, and does not throw, when an operation has no name', async () => {
    class Anonymous extends Command {}

    class Careless extends Counter {
      anonymous(): Promise<void> {
        return this.submit(new Anonymous())
      }
    }

    const { copycat } = cluster()
    const counter = await copycat.create('/a', Careless)

    await expect(counter.anonymous()).rejects.toThrow("class Anonymous needs a static field 'operation'")
  })

  it('applies the options of withOptions to calls that set none', async () => {
    const { client, copycat } = cluster()
    const seen: (ReadOptions | undefined)[] = []
    const recording = new ResourceClient(
      {
        lease: client.lease,
        closing: client.closing,
        stopping: client.stopping,
        isOpen: true,
        isClosed: false,
        sessionId: client.sessionId,
        sessionTimeout: client.sessionTimeout,
        channel: () => client.channel(),
        beginWork: () => client.beginWork(),
        callTimeout: Infinity,
        millisSinceLastAck: 0,
        nextRequest: () => client.nextRequest(),
        backoff: () => client.backoff(),
        after: (milliseconds, callback) => client.after(milliseconds, callback),
        onEvent: (callback) => client.onEvent(callback),
        onEventBatch: (callback) => client.onEventBatch(callback),
        monotonic: () => client.monotonic(),
        onGap: (callback) => client.onGap(callback),
        submitCommand: (write, decode, options) => {
          seen.push(options)
          return client.submitCommand(write, decode)
        },
        submitQuery: (write, decode, options) => {
          seen.push(options)
          return client.submitQuery(write, decode)
        },
      },
      new Serializer(),
    )

    await copycat.create('/a', Counter)
    const counter = (await recording.get('/a', Counter))!
    const view = counter.withOptions({ timeout: 100, consistency: 'SERIALIZABLE' })
    await view.add(3)
    await view.value({ timeout: 5 })
    await view.withOptions({ timeout: 7 }).value()

    expect(await counter.value()).toBe(3)
    expect(seen).toEqual([
      undefined,
      { timeout: 100, consistency: 'SERIALIZABLE' },
      { timeout: 5, consistency: 'SERIALIZABLE' },
      { timeout: 7, consistency: 'SERIALIZABLE' },
      undefined,
    ])
  })

  it("uses the stronger consistency of the query's class and of withOptions, and its staleness bound", async () => {
    class Fresh extends Value {
      override readonly consistency = 'SERIALIZABLE'
      override readonly maxStaleness = 20
    }

    class Strict extends Value {
      override readonly consistency = 'LINEARIZABLE'
    }

    class Gauge extends Counter {
      fresh(options?: ReadOptions): Promise<number> {
        return this.submit(new Fresh(), options)
      }

      strict(options?: ReadOptions): Promise<number> {
        return this.submit(new Strict(), options)
      }
    }

    const { client, copycat } = cluster()
    const gauge = await copycat.create('/a', Gauge)
    const submitQuery = vi.spyOn(client, 'submitQuery')
    const demands = (): unknown => submitQuery.mock.lastCall?.at(2)

    await gauge.fresh()
    expect(demands()).toEqual({ consistency: 'SERIALIZABLE', maxStaleness: 20 })

    await gauge.withOptions({ consistency: 'LINEARIZABLE' }).fresh()
    expect(demands()).toEqual({ consistency: 'LINEARIZABLE' })

    await gauge.withOptions({ consistency: 'SERIALIZABLE' }).strict()
    expect(demands()).toEqual({ consistency: 'LINEARIZABLE' })

    await gauge.withOptions({ consistency: 'LINEARIZABLE' }).strict({ consistency: 'SERIALIZABLE' })
    expect(demands()).toEqual({ consistency: 'SERIALIZABLE' })
  })
})

function createBytes(path: string, type: string): Uint8Array {
  return Uint8Array.from([1, path.length, ...Buffer.from(path), type.length, ...Buffer.from(type)])
}
