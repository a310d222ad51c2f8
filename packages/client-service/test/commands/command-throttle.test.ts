import { OverloadedError } from '@copycat/protocol'
import {
  checkCommandFrame,
  decodeResponse,
  encodeCommandFrameHeader,
  encodeOk,
  finishRecord,
  recordHeaderBytes,
  writeRecordHeader,
} from '@copycat/protocol/wire'
import type { Session } from '@copycat/replicated-state'
import { type CopycatError, joinBytes } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { CommandThrottle } from '../../src/commands/command-throttle.ts'
import { fake } from '../fake.ts'
import { callerOf, SchedulerBench } from '../scheduler-bench.ts'

/** A leader that applies what it has logged when the test says so. */
class Bench extends SchedulerBench {
  caller = callerOf(true)
  hasMemory = true
  /** How many commands were logged each time. */
  readonly logged: number[] = []
  readonly answers: string[] = []
  refusal: CopycatError | undefined
  private readonly session = fake<Session>({ id: 1, lastSequence: 0, busyMillis: 0 })
  private readonly pending: (() => void)[] = []
  private next = 1
  readonly throttle = new CommandThrottle(this, this.scheduler, {
    commands: fake({
      waiting: { commands: 0, bytes: 0 },
      allowedCountOf: () => Infinity,
      checkSize: () => {},
      nextOf: () => this.next,
      receive: (bytes, respond) => {
        if (this.refusal !== undefined) throw this.refusal
        const { firstSequence, count } = checkCommandFrame(bytes, new DataView(bytes.buffer))
        expect(firstSequence).toBeLessThanOrEqual(this.next)
        this.logged.push(firstSequence + count - this.next)
        this.next = firstSequence + count
        this.pending.push(() => respond(encodeOk(new Uint8Array(count))))
        return undefined
      },
    }),
    queries: fake({ receive: () => void this.answers.push(`a query after ${this.next - 1}`) }),
    sessions: fake({ get: () => this.session }),
    writeGate: fake({ allowsMore: () => this.hasMemory }),
    isServing: () => true,
  })

  send(count: number, bytesEach = 0): void {
    const records = Array.from({ length: count }, (_, at) => {
      const view = new DataView(new ArrayBuffer(recordHeaderBytes + bytesEach))
      finishRecord(view, 0, writeRecordHeader(view, 0, 1, 1 + at, undefined) + bytesEach)
      return new Uint8Array(view.buffer)
    })
    const respond = (parts: readonly Uint8Array[]): void => {
      try {
        this.answers.push(`${decodeResponse(joinBytes(parts)).length} results`)
      } catch (error) {
        this.answers.push((error as CopycatError).outcome)
      }
    }
    this.throttle.commands(
      joinBytes([encodeCommandFrameHeader({ session: 1, firstSequence: 1, count }), ...records]),
      respond,
      this.caller,
    )
  }

  apply(millisEach: number): void {
    this.session.busyMillis = millisEach * (this.next - 1 - this.session.lastSequence)
    this.now += this.session.busyMillis
    this.session.lastSequence = this.next - 1
    for (const answer of this.pending.splice(0)) answer()
    this.turn()
  }
}

describe('CommandThrottle', () => {
  it('logs more quick commands each time, answers their frame once, and lets no query overtake them', () => {
    const bench = new Bench()
    bench.send(1_000)
    bench.throttle.queries(new Uint8Array(8), () => {}, bench.caller)
    for (let round = 0; round < 3; round++) bench.apply(0)
    expect(bench.logged).toHaveLength(3)
    expect(bench.answers).toEqual(['a query after 1000', '1000 results'])
  })

  it.each([true, false])('holds commands back until there is memory, and queries behind them (named: %s)', (isNamed) => {
    const bench = new Bench()
    bench.caller = callerOf(isNamed)
    bench.hasMemory = false
    bench.send(5)
    bench.throttle.queries(Uint8Array.of(1, 0, 0, 0, 0, 0, 0, 0), () => {}, bench.caller)
    bench.throttle.resume()
    bench.turn()
    expect([bench.logged, bench.answers]).toEqual([[], []])
    bench.hasMemory = true
    bench.throttle.resume()
    bench.turn()
    expect([bench.logged, bench.answers]).toEqual([[5], ['a query after 5']])
  })

  it('logs slow commands two at a time at most, once it has measured them', () => {
    const bench = new Bench()
    bench.send(200)
    while (bench.answers.length === 0) bench.apply(5)
    expect(bench.logged[0]).toBeLessThan(40)
    expect(Math.max(...bench.logged.slice(1))).toBeLessThanOrEqual(2)
    expect(bench.answers).toEqual(['200 results'])
  })

  it('logs only so many commands at once after quick ones, because the next ones may be slow', () => {
    const bench = new Bench()
    bench.send(10_000)
    while (bench.answers.length === 0) bench.apply(0)
    expect(Math.max(...bench.logged)).toBe(1_024)
  })

  it('logs no new command of a frame that asks for old results too', () => {
    const bench = new Bench()
    for (const count of [5, 6]) {
      bench.send(count)
      bench.apply(0)
    }
    expect([bench.logged, bench.answers]).toEqual([
      [5, 0],
      ['5 results', '5 results'],
    ])
  })

  it('lets a client pause after large commands, however quickly they are applied', () => {
    const bench = new Bench()
    bench.send(2, 8e6)
    while (bench.answers.length === 0) bench.apply(0)
    expect(bench.now).toBeGreaterThan(600)
  })

  it('says that a refused frame was not applied only if none of its commands was logged', () => {
    const [whole, split] = [new Bench(), new Bench()]
    split.send(200)
    whole.refusal = split.refusal = new OverloadedError('too much')
    whole.send(200)
    split.apply(0)
    expect([whole.answers, split.answers]).toEqual([['not-applied'], ['unknown']])
  })
})
