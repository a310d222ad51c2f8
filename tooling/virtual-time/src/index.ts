import { type Context, silentLogger, SystemContext } from '@copycat/utils'
import { onTestFinished } from 'vitest'
import { Scheduler, SimContext, SimProcess } from './scheduler.ts'

/**
 * The clock of one test. It runs by itself until the test has finished, and jumps ahead whenever everybody waits for a timer.
 * Random numbers have a fixed seed, so a test takes the same course on every machine, however busy that is.
 *
 * Wait only by the methods of this class. While a test waits for a real timer, as `expect.poll` does, minutes pass here.
 */
export class VirtualTime {
  private static current: VirtualTime | undefined
  readonly context: Context
  private readonly process: SimProcess

  /**
   * The clock of the test that runs now. All its clusters share it.
   * @param lifetime virtual milliseconds after which the clock stops, so that a test which waits in vain does not keep a
   * processor busy. Only the first call of a test sets it.
   */
  static ofTest(lifetime: number = 600_000): VirtualTime {
    return (VirtualTime.current ??= new VirtualTime(lifetime))
  }

  private constructor(lifetime: number) {
    const scheduler = new Scheduler()

    const system = new SystemContext()
    this.process = new SimProcess(scheduler, 1, 'test', 1, {
      // Like any warning, this fails the test.
      uncaught: (_, error) => console.error(error),
      ended() {},
      published: (_, name, message) => system.channel(name).publish(message),
      hasSubscribers: (name) => system.channel(name).hasSubscribers,
    })
    this.context = SimContext.start(this.process, silentLogger)

    // Without any timer, the scheduler would jump to the end at once.
    const tick = (): void => void this.context.timer(this.now() + 100, tick)
    tick()

    void scheduler.run(lifetime * 1_000)
    onTestFinished(() => {
      scheduler.stop()
      VirtualTime.current = undefined
    })
  }

  /** Milliseconds on the monotonic clock. */
  now(): number {
    return this.context.monotonic()
  }

  sleep(milliseconds: number): Promise<void> {
    return new Promise((resolve) => void this.context.timer(this.now() + milliseconds, resolve))
  }

  /** Resolves in the next turn of the virtual event loop. */
  nextTurn(): Promise<void> {
    return new Promise((resolve) => this.context.nextTurn(resolve))
  }

  /** The code that runs now takes so many milliseconds, in which nothing else happens. */
  work(milliseconds: number): void {
    this.process.work(milliseconds * 1_000)
  }

  /** Like `vi.waitFor`: calls `check` until it no longer throws. After `timeout` milliseconds, it rejects with the last error. */
  async waitFor<T>(check: () => T | Promise<T>, timeout: number = 10_000): Promise<T> {
    const end = this.now() + timeout
    for (;;) {
      try {
        return await check()
      } catch (error) {
        if (this.now() >= end) throw error
      }
      await this.sleep(5)
    }
  }

  /** Resolves when the condition holds. After `timeout` milliseconds, it rejects. */
  until(condition: () => boolean | Promise<boolean>, timeout?: number): Promise<void> {
    return this.waitFor(async () => {
      if (!(await condition())) throw new Error(`this has not come true in time: ${String(condition)}`)
    }, timeout)
  }
}
