import { workChannel, type WorkEvent } from '@copycat/client/internal'
import type { Channel, Context } from '@copycat/utils'

/**
 * Types from `process.getActiveResourcesInfo()` that do not indicate pending I/O: idle handles, and the test runner's channels.
 */
const idleResources = new Set(['Immediate', 'MessagePort', 'PipeWrap', 'SignalWrap', 'TCPServerWrap', 'TTYWrap'])

/**
 * Lets virtual time wait for the application's real I/O. Otherwise a minute of virtual time would pass while a handler waits
 * 200 ms for a database, and the handler would run into its timeouts.
 *
 * Node.js does not say what a promise waits for. So a handler is taken to wait for I/O if the process has any timer, socket, file
 * operation or child process. If it has none, the handler can only be waiting for the cluster, and time goes on at once.
 */
export class RealIo {
  private readonly system: Context
  private readonly timeout: number
  /** The running handlers, each with the real time after which it is no longer waited for. */
  private readonly deadlines = new Map<object, number>()

  /** @param timeout real milliseconds for which one handler can hold up virtual time. */
  constructor(system: Context, timeout: number) {
    this.system = system
    this.timeout = timeout
  }

  /** Returns a diagnostics channel. It wraps the client's `workChannel`, to learn when handlers begin and end. */
  channel(name: string): Channel {
    const channel = this.system.channel(name)
    if (name !== workChannel) return channel

    return {
      hasSubscribers: true,
      publish: (message) => {
        const { work, isDone } = message as WorkEvent
        if (isDone) this.deadlines.delete(work)
        else this.deadlines.set(work, this.system.monotonic() + this.timeout)
        channel.publish(message)
      },
    }
  }

  /** Whether a handler may be waiting for real I/O. */
  get holdsUpTime(): boolean {
    for (const [work, deadline] of this.deadlines) {
      if (deadline > this.system.monotonic()) return hasActiveResources()
      this.deadlines.delete(work)
    }
    return false
  }

  /** Waits in real time, at most for the timeout, while the process has real I/O and `isDone` returns false. */
  async waitFor(isDone: () => boolean): Promise<void> {
    const deadline = this.system.monotonic() + this.timeout
    while (!isDone() && hasActiveResources() && this.system.monotonic() < deadline) await this.pause()
  }

  /** Lets a millisecond of real time pass. */
  pause(): Promise<void> {
    return new Promise((resolve) => void this.system.timer(this.system.monotonic() + 1, resolve))
  }
}

function hasActiveResources(): boolean {
  return process.getActiveResourcesInfo().some((type) => !idleResources.has(type))
}
