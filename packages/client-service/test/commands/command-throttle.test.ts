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
import { type CopycatError, joinBytes } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { CommandThrottle } from '../../src/commands/command-throttle.ts'
import { fake } from '../fake.ts'
import { callerOf, SchedulerBench } from '../scheduler-bench.ts'

/** A leader that applies what it has logged when the test says so. */
class Fixture extends SchedulerBench {
  caller = callerOf(true)
  hasMemory = true
  /** How many commands were logged each time. */
  readonly logged: number[] = []
  readonly answers: string[] = []
  refusal: CopycatError | undefined
  /** The most commands that the leader logs before the rest of their frame must wait. */
  maxCount = Infinity
  private readonly pending: (() => void)[] = []
  private next = 1
  readonly throttle = new CommandThrottle(this.scheduler, {
    commands: fake({
      waiting: { commands: 0, bytes: 0 },
      receive: (bytes, respond) => {
        if (this.refusal !== undefined) throw this.refusal
        const { firstSequence, count } = checkCommandFrame(bytes, new DataView(bytes.buffer))

        expect(firstSequence).toBeLessThanOrEqual(this.next)

        const left = firstSequence + count - this.next
        const taken = Math.min(left, this.maxCount)
        this.logged.push(taken)
        this.next += taken
        this.pending.push(() => respond(encodeOk(new Uint8Array(count))))
        if (taken === left) return 'handled'

        return taken > 0 ? 'partly-logged' : 'blocked'
      },
    }),
    queries: fake({ receive: () => void this.answers.push(`a query after ${this.next - 1}`) }),
    writeGate: fake({ allowsMore: () => this.hasMemory }),
    isServing: () => true,
    context: { monotonic: () => 0 },
  })

  send(count: number): void {
    const records = Array.from({ length: count }, (_, at) => {
      const view = new DataView(new ArrayBuffer(recordHeaderBytes))
      finishRecord(view, 0, writeRecordHeader(view, 0, 1, 1 + at, undefined))
      return new Uint8Array(view.buffer)
    })

    const respond = (parts: readonly Uint8Array[]): void => {
      try {
        this.answers.push(`${decodeResponse(joinBytes(parts)).length} results`)
      } catch (error) {
        this.answers.push((error as CopycatError).outcome)
      }
    }

    this.throttle.receiveCommands(
      joinBytes([encodeCommandFrameHeader({ session: 1, firstSequence: 1, count }), ...records]),
      respond,
      this.caller,
    )
  }

  apply(): void {
    for (const answer of this.pending.splice(0)) answer()
    this.throttle.resume()
    this.turn()
  }
}

describe('CommandThrottle', () => {
  it('answers a frame that is logged in parts once, and lets no query overtake it', () => {
    const bench = new Fixture()
    bench.maxCount = 400

    bench.send(1_000)
    bench.throttle.receiveQueries(new Uint8Array(8), () => {}, bench.caller)
    for (let round = 0; round < 3; round++) bench.apply()

    expect(bench.logged).toHaveLength(3)
    expect(bench.answers).toEqual(['a query after 1000', '1000 results'])
  })

  it.each([true, false])('holds commands back until there is memory, and queries after them (named: %s)', (isNamed) => {
    const bench = new Fixture()
    bench.caller = callerOf(isNamed)
    bench.hasMemory = false

    bench.send(5)
    bench.throttle.receiveQueries(Uint8Array.of(1, 0, 0, 0, 0, 0, 0, 0), () => {}, bench.caller)
    bench.throttle.resume()
    bench.turn()
    expect(bench.logged).toEqual([])
    expect(bench.answers).toEqual([])

    bench.hasMemory = true
    bench.throttle.resume()
    bench.turn()
    expect(bench.logged).toEqual([5])
    expect(bench.answers).toEqual(['a query after 5'])
  })

  it("logs a named client's frame at once", () => {
    const bench = new Fixture()
    bench.send(1_000)

    expect(bench.logged).toEqual([1_000])
  })

  it('says that a refused frame was not applied only if none of its commands was logged', () => {
    const whole = new Fixture()
    const split = new Fixture()
    split.maxCount = 10

    split.send(200)
    whole.refusal = split.refusal = new OverloadedError('too much')
    whole.hasMemory = false

    whole.send(200)
    whole.hasMemory = true
    whole.apply()
    split.apply()

    expect(whole.answers).toEqual(['not-applied'])
    expect(split.answers).toEqual(['unknown'])
  })
})
