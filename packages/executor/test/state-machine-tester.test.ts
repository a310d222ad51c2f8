import { Command, Query, ScheduledCommand } from '@copycat/protocol'
import {
  type ClientSession,
  type Commit,
  type Executor,
  type Snapshottable,
  StateMachine,
  VersionedMap,
} from '@copycat/state-machine'
import { HaltError } from '@copycat/state-machine/runtime'
import { describe, expect, expectTypeOf, it } from 'vitest'
import { StateMachineTester } from '../src/testing/index.ts'

class Put extends Command<string | undefined> {
  static readonly operation = 'put'
  readonly key: string
  readonly value: string
  readonly ttl: number | undefined

  constructor(key: string, value: string, { ttl }: { ttl?: number } = {}) {
    super()
    this.key = key
    this.value = value
    this.ttl = ttl
  }

  static supersedes({ key }: Put): string {
    return key
  }
}

class Remove extends ScheduledCommand<boolean> {
  static readonly clientsMaySend = true
  static readonly operation = 'remove'
  readonly key: string

  constructor(key: string) {
    super()
    this.key = key
  }

  static supersedes({ key }: Remove): string {
    return key
  }
}

class Do extends Command<unknown> {
  static readonly operation = 'do'
}

class Get extends Query<string | undefined> {
  static readonly operation = 'get'
  readonly key: string

  constructor(key: string) {
    super()
    this.key = key
  }
}

class Values extends StateMachine implements Snapshottable {
  readonly values = new VersionedMap<string>()
  work: (commit: Commit<Do>) => unknown = () => undefined

  configure(executor: Executor): void {
    executor.register(Put, ({ operation: { key, value, ttl } }) => {
      if (ttl !== undefined) executor.schedule(ttl, new Remove(key))
      for (const session of executor.context.sessions.values()) session.publish({ key, value })
      return this.values.set(key, value)
    })
    executor.register(Remove, (commit) => {
      commit.clean()
      return this.values.delete(commit.operation.key)
    })
    executor.register(Do, (commit) => this.work(commit))
    executor.register(Get, ({ operation: { key } }) => this.values.get(key))
  }

  override onExpire({ id }: ClientSession): void {
    if (this.values.has('fail')) throw new Error(`session ${id} expired`)
  }

  snapshot(): Iterable<Uint8Array> {
    return this.values.snapshot()
  }

  install(chunks: Iterable<Uint8Array>): void {
    this.values.install(chunks)
  }
}

describe('StateMachineTester', () => {
  it('applies operations, delivers events, and advances logged time', () => {
    const tester = new StateMachineTester(new Values())
    const ada = tester.register()
    const bob = tester.register()

    const previous = ada.submit(new Put('a', '1', { ttl: 50 }))
    expectTypeOf(previous).toEqualTypeOf<string | undefined>()
    expectTypeOf(ada.submit(new Remove('x'))).toEqualTypeOf<boolean>()
    expectTypeOf(tester.machine).toEqualTypeOf<Values>()

    expect(previous).toBeUndefined()
    expect(bob.submit(new Get('a'))).toBe('1')
    // Two sessions and two commands. A query takes no entry.
    expect(tester.index).toBe(4)
    expect(ada.events).toEqual([{ key: 'a', value: '1' }])
    expect(bob.events).toEqual([{ key: 'a', value: '1' }])

    tester.advance(49)
    expect(bob.submit(new Get('a'))).toBe('1')

    tester.advance(1)
    expect(bob.submit(new Get('a'))).toBeUndefined()
  })

  it('lists the entries that were cleaned', () => {
    const tester = new StateMachineTester(new Values())
    const ada = tester.register()
    const log = (command: Command<unknown>): number => {
      ada.submit(command)
      return tester.index
    }

    const overwritten = log(new Put('a', '1'))
    const expiring = log(new Put('a', '2', { ttl: 10 }))
    const removed = log(new Put('b', '1'))
    const removal = log(new Remove('b'))
    expect(tester.released).toEqual([overwritten, removal, removed])

    tester.advance(10)
    expect(tester.released).toEqual([overwritten, removal, removed, expiring])
  })

  it('throws when a commit is cleaned twice', () => {
    const tester = new StateMachineTester(new Values())
    const ada = tester.register()
    tester.machine.work = (commit) => {
      commit.clean()
      commit.release()
    }

    expect(() => ada.submit(new Do())).toThrow('the commit of entry 2 was cleaned or released a second time')
  })

  it('continues from a snapshot like the original, whatever the original has applied since', () => {
    const tester = new StateMachineTester(new Values())
    const ada = tester.register()
    ada.submit(new Put('a', '1', { ttl: 50 }))
    const snapshot = tester.snapshot()
    ada.submit(new Put('a', '2'))

    const restored = new StateMachineTester(new Values(), { snapshot })
    const again = restored.session(ada.id)
    expect(restored.index).toBe(2)
    expect(again.submit(new Get('a'))).toBe('1')
    expect(restored.scheduled[0]?.operation).toEqual(new Remove('a'))

    restored.advance(50)
    expect(again.submit(new Get('a'))).toBeUndefined()

    again.submit(new Put('b', '1'))
    expect(again.events).toEqual([{ key: 'b', value: '1' }])
  })

  it('throws the error of a handler', () => {
    const tester = new StateMachineTester(new Values())
    const ada = tester.register()
    tester.machine.work = () => {
      throw new RangeError('no')
    }

    expect(() => ada.submit(new Do())).toThrow(
      expect.objectContaining({ code: 'COPYCAT_APPLICATION', message: 'RangeError: no' }),
    )
  })

  it('throws the error of a hook, and still ends the session', () => {
    const tester = new StateMachineTester(new Values())
    const ada = tester.register()
    ada.submit(new Put('fail', ''))

    expect(() => tester.expire(ada)).toThrow('session 1 expired')

    expect(ada.isOpen).toBe(false)
    expect(() => ada.submit(new Do())).toThrow('session 1 has ended')
    expect(() => tester.session(1)).toThrow('no session 1 is open')
  })

  it('halts when a handler reads the clock, and restores the clock', () => {
    const tester = new StateMachineTester(new Values())
    const ada = tester.register()
    const { now } = Date
    tester.machine.work = () => Date.now()

    expect(() => ada.submit(new Do())).toThrow(HaltError)
    expect(Date.now).toBe(now)
  })
})
