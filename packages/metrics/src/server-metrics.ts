import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { type MetricEvent, metricsChannel } from '@copycat/utils'
import type { DurationMetrics, StatusMetrics } from '@copycat/utils/internal'
import { type GaugeInstrument, type Reading, serverAttributes } from './metric-definitions.ts'

/** Attributes of a measured value. */
export type Attributes = Reading['attributes']

/** Receives counter increments and histogram observations. */
export interface Recorder {
  duration(of: DurationMetrics, seconds: number, server: Attributes): void
  leaderChange(server: Attributes): void
  refusal(code: string, server: Attributes): void
}

/** Subscribes to the metric events of all servers in this process, and keeps the latest status of each. */
export class ServerMetrics {
  private readonly recorder: Recorder
  private readonly servers = new Map<string, { readonly attributes: Attributes; readonly status: StatusMetrics }>()
  private readonly listener = (measurement: unknown): void => this.record(measurement as MetricEvent)

  constructor(recorder: Recorder) {
    this.recorder = recorder
    subscribe(metricsChannel, this.listener)
  }

  close(): void {
    unsubscribe(metricsChannel, this.listener)
    this.servers.clear()
  }

  /** The values of a gauge, for all servers that are not closed. */
  read(gauge: GaugeInstrument): readonly Reading[] {
    return [...this.servers.values()].flatMap(({ attributes, status }) =>
      gauge.read(status).map((reading) => ({ value: reading.value, attributes: { ...attributes, ...reading.attributes } })),
    )
  }

  private record(measurement: MetricEvent): void {
    const { cluster, member } = measurement
    const key = `${member} ${cluster}`
    const attributes = { [serverAttributes[0]]: cluster, [serverAttributes[1]]: member }

    switch (measurement.type) {
      case 'status':
        this.servers.set(key, { attributes, status: measurement.status })
        break
      case 'closed':
        this.servers.delete(key)
        break
      case 'duration':
        this.recorder.duration(measurement.of, measurement.milliseconds / 1_000, attributes)
        break
      case 'leaderChange':
        this.recorder.leaderChange(attributes)
        break
      case 'refusal':
        this.recorder.refusal(measurement.code, attributes)
    }
  }
}
