/**
 * Metrics of Copycat replicas, and traces of jobs, for OpenTelemetry.
 *
 * @example
 * collectMetrics({ meter: metrics.getMeter('my-service') })
 * collectTraces()
 *
 * @packageDocumentation
 */
import { checkOptions, type Listener, type OptionRules } from '@copycat/utils'
import type { DurationMetrics } from '@copycat/utils/internal'
import { type Histogram, type Meter, type MetricOptions, metrics, type ObservableResult } from '@opentelemetry/api'
import { BoundedSeries } from './bounded-series.ts'
import { JobMetrics } from './job-metrics.ts'
import {
  attemptBucketBounds,
  attemptDuration,
  bucketBounds,
  durations,
  gauges,
  type Instrument,
  leaderChanges,
  refusals,
} from './metric-definitions.ts'
import { type Attributes, ServerMetrics } from './server-metrics.ts'

export { collectTraces } from './job-spans.ts'

/** Options of {@link collectMetrics}. */
export interface CollectMetricsOptions {
  /**
   * Creates the metrics.
   * @default the meter `@copycat/metrics` of the global provider
   */
  readonly meter?: Meter
}

/**
 * Records the metrics of all replicas and job workers of this process, also of those that open later. Call it once, after the SDK
 * has started and before they open.
 * @returns a listener whose `close()` stops the collection.
 */
export function collectMetrics(options: CollectMetricsOptions = {}): Listener {
  checkOptions(options, { meter: true } satisfies OptionRules<CollectMetricsOptions>, 'collectMetrics(options)')
  const { meter = metrics.getMeter('@copycat/metrics') } = options

  const histogram = ({ name, ...instrument }: Instrument, bounds = bucketBounds): Histogram =>
    meter.createHistogram(name, { ...described(instrument), advice: { explicitBucketBoundaries: bounds } })
  const histograms: Readonly<Record<DurationMetrics, Histogram>> = {
    commit: histogram(durations.commit),
    apply: histogram(durations.apply),
    sync: histogram(durations.sync),
    eventLoopDelay: histogram(durations.eventLoopDelay),
  }
  const changes = meter.createCounter(leaderChanges.name, described(leaderChanges))
  const refused = meter.createCounter(refusals.name, described(refusals))

  const servers = new ServerMetrics({
    duration: (of, seconds, server) => histograms[of].record(seconds, server),
    leaderChange: (server) => changes.add(1, server),
    refusal: (code, server) => refused.add(1, { ...server, 'error.type': code }),
  })

  const attempts = histogram(attemptDuration, attemptBucketBounds)
  const jobs = new JobMetrics((seconds, attributes) => attempts.record(seconds, attributes))

  const ends = gauges.map((gauge) => {
    const series = new BoundedSeries()
    const observed = new Map<string, Attributes>()
    const observe = (result: ObservableResult): void => {
      const gone = new Map(observed)
      for (const [key, { value, attributes }] of series.merge(servers.read(gauge))) {
        observed.set(key, attributes)
        gone.delete(key)
        result.observe(value, attributes)
      }

      // Report 0 once for a series that is gone, such as a resolved problem. Otherwise the SDK keeps reporting its last value.
      for (const [key, attributes] of gone) {
        result.observe(0, attributes)
        // Then forget the series. Attribute values such as resource paths keep changing, so the map would grow without bound.
        observed.delete(key)
      }
    }

    const instrument = meter.createObservableGauge(gauge.name, described(gauge))
    instrument.addCallback(observe)
    return () => instrument.removeCallback(observe)
  })

  const close = (): void => {
    servers.close()
    jobs.close()
    for (const end of ends) end()
  }
  return { close, [Symbol.dispose]: close }
}

function described({ unit, description }: Pick<Instrument, 'unit' | 'description'>): MetricOptions {
  return { unit, description }
}
