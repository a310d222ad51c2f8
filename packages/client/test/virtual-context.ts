import { VirtualContext as SynchronousContext } from '@copycat/utils/testing'

const hop = (): Promise<void> =>
  new Promise((resolve) => {
    setImmediate(resolve)
  })

/** A context whose clock stands still until a test moves it. Promises run in between. */
export class VirtualContext extends SynchronousContext {
  protected override now = 1_000
  /** Milliseconds by which the wall clock has advanced more than the monotonic one. */
  wallAhead = 0

  override wall(): number {
    return 1_000_000 + this.now + this.wallAhead
  }

  /** Runs callbacks until none is ready. */
  async settle(): Promise<void> {
    for (let idle = 0; idle < 3; idle++) {
      await hop()
      if (this.runNext()) idle = -1
    }
  }

  /** Lets time pass, timer by timer. */
  async advance(millis: number): Promise<void> {
    await this.settle()
    for (const closeClient = this.now + millis; this.fireNext(closeClient);) await this.settle()
  }

  /** Lets time pass while the process is stopped: nothing runs. */
  stall(millis: number): void {
    this.work(millis)
  }
}
