import { checkOptions, type Listener, type OptionRules } from '@copycat/utils'
import { Counter, Gauge, Histogram, register as globalRegister, type Registry } from '@prometheus-io/client'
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
  serverAttributes,
} from './metric-definitions.ts'
import { type Attributes, ServerMetrics } from './server-metrics.ts'

/** Options of {@link collectMetrics}. */
export interface CollectMetricsOptions {
  /**
   * The registry to which the metrics are added. It may also be one of `prom-client`, but @prometheus-io/client must still be
   * installed.
   * @default the global register of @prometheus-io/client
   */
  readonly register?: {
    registerMetric(metric: never): void
    removeSingleMetric(name: string): void
  }
}

/** The suffix of a Prometheus metric name for each OpenTelemetry unit. */
const unitSuffixes: Readonly<Record<string, string>> = { s: '_seconds', d: '_days', By: '_bytes' }

/**
 * Registers the metrics of all replicas and job workers of this process, also of those that open later. Call it once for a
 * register, before they open, so that nothing is missed.
 * @returns a listener whose `close()` stops the collection and removes the metrics from the register.
 * @throws {Error} when the register has these metrics already.
 */
export function collectMetrics(options: CollectMetricsOptions = {}): Listener {
  checkOptions(options, { register: true } satisfies OptionRules<CollectMetricsOptions>, 'collectMetrics(options)')
  const { register = globalRegister } = options

  const names: string[] = []
  const configure = (instrument: Instrument, suffix = ''): Configuration => {
    const name = prometheusName(instrument.name) + (unitSuffixes[instrument.unit] ?? '') + suffix
    names.push(name)
    const labelNames = [...serverAttributes, ...instrument.attributes].map(prometheusName)
    return { name, help: instrument.description, labelNames, registers: [register as Registry] }
  }

  const histogram = (instrument: Instrument): Histogram<string> =>
    new Histogram({ ...configure(instrument), buckets: bucketBounds })
  const histograms = {
    commit: histogram(durations.commit),
    apply: histogram(durations.apply),
    sync: histogram(durations.sync),
    eventLoopDelay: histogram(durations.eventLoopDelay),
  }
  const changes = new Counter(configure(leaderChanges, '_total'))
  const refused = new Counter(configure(refusals, '_total'))

  const servers = new ServerMetrics({
    duration: (of, seconds, server) => histograms[of].observe(labelsOf(server), seconds),
    leaderChange: (server) => changes.inc(labelsOf(server)),
    refusal: (code, server) => refused.inc(labelsOf({ ...server, 'error.type': code })),
  })

  const attempts = new Histogram({
    ...configure(attemptDuration),
    labelNames: attemptDuration.attributes.map(prometheusName),
    buckets: attemptBucketBounds,
  })
  const jobs = new JobMetrics((seconds, attributes) => attempts.observe(labelsOf(attributes), seconds))

  for (const gauge of gauges) {
    new Gauge({
      ...configure(gauge),
      collect() {
        // Drop series that no server reports any more.
        this.reset()
        for (const { value, attributes } of servers.read(gauge)) this.set(labelsOf(attributes), value)
      },
    })
  }

  const close = (): void => {
    servers.close()
    jobs.close()
    for (const name of names) register.removeSingleMetric(name)
  }
  return { close, [Symbol.dispose]: close }
}

interface Configuration {
  readonly name: string
  readonly help: string
  readonly labelNames: string[]
  readonly registers: Registry[]
}

/** Converts an OpenTelemetry metric or attribute name to its Prometheus form. */
function prometheusName(name: string): string {
  return name.replaceAll('.', '_')
}

function labelsOf(attributes: Attributes): Record<string, string | number> {
  return Object.fromEntries(Object.entries(attributes).map(([name, value]) => [prometheusName(name), value]))
}
