import { type Channel, type Context, type MetricEvent, metricsChannel, type Timer } from '@copycat/utils'

/** Milliseconds between two checks whether the metrics channel has subscribers. */
const checkInterval = 1_000

/**
 * Forwards metrics from a server's worker thread. Diagnostics channels are per thread, so this turns measuring on in the worker
 * while the application's thread has subscribers, and republishes the events there.
 */
export class ThreadMetrics {
  private readonly context: Pick<Context, 'monotonic' | 'timer'>
  private readonly channel: Channel
  private readonly switchTo: (isOn: boolean) => void
  private isOn = false
  private timer: Timer | undefined
  private lastStatus: Extract<MetricEvent, { type: 'status' }> | undefined

  /** @param switchTo turns measuring in the worker thread on or off. */
  constructor(context: Pick<Context, 'monotonic' | 'timer' | 'channel'>, switchTo: (isOn: boolean) => void) {
    this.context = context
    this.channel = context.channel(metricsChannel)
    this.switchTo = switchTo
  }

  start(): void {
    const { hasSubscribers } = this.channel
    if (hasSubscribers !== this.isOn) {
      this.isOn = hasSubscribers
      this.switchTo(hasSubscribers)
    }

    this.timer = this.context.timer(this.context.monotonic() + checkInterval, () => this.start())
  }

  publish(measurements: readonly MetricEvent[]): void {
    for (const measurement of measurements) {
      if (measurement.type === 'status') this.lastStatus = measurement
      if (measurement.type === 'closed') this.lastStatus = undefined
      this.channel.publish(measurement)
    }
  }

  /** Publishes the final status if the worker thread exited without doing so. */
  handleThreadExit(isClosing: boolean): void {
    this.timer?.cancel()
    if (this.lastStatus === undefined) return

    const { cluster, member, status } = this.lastStatus
    const failed = { ...status, state: 'failed', isReady: false, canWrite: false } as const
    this.publish([isClosing ? { cluster, member, type: 'closed' } : { cluster, member, type: 'status', status: failed }])
  }
}
