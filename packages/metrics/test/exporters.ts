import { PrometheusExporter } from '@opentelemetry/exporter-prometheus'
import { DataPointType, MeterProvider, type MetricData, MetricReader } from '@opentelemetry/sdk-metrics'
import { Registry } from '@prometheus-io/client'
import { onTestFinished } from 'vitest'
import * as prometheus from '../src/index.ts'
import * as openTelemetry from '../src/opentelemetry.ts'

/** The value of each series, by its name and labels as Prometheus writes them. */
export type Scrape = Map<string, number>

/** Collects when the test says so. */
export class Reader extends MetricReader {
  protected override onForceFlush(): Promise<void> {
    return Promise.resolve()
  }

  protected override onShutdown(): Promise<void> {
    return Promise.resolve()
  }
}

/** Each function collects metrics until the test ends, and returns a function that scrapes them. */
export const exporters: Readonly<Record<string, () => () => Promise<Scrape>>> = {
  Prometheus() {
    const register = new Registry()
    const listener = prometheus.collectMetrics({ register })
    onTestFinished(() => listener.close())

    return async () => parseScrape(await register.metrics())
  },

  "OpenTelemetry's Prometheus exporter"() {
    const exporter = new PrometheusExporter({ preventServerStart: true })
    const listener = openTelemetry.collectMetrics({ meter: new MeterProvider({ readers: [exporter] }).getMeter('test') })
    onTestFinished(() => listener.close())

    return async () => {
      const { promise, resolve } = Promise.withResolvers<string>()
      exporter.getMetricsRequestHandler(
        { method: 'GET', url: '/metrics', headers: {} } as never,
        { setHeader() {}, end: resolve } as never,
      )
      return parseScrape(await promise)
    }
  },

  "OpenTelemetry's Collector"() {
    const reader = new Reader()
    const listener = openTelemetry.collectMetrics({ meter: new MeterProvider({ readers: [reader] }).getMeter('test') })
    onTestFinished(() => listener.close())

    return async () => {
      const { resourceMetrics } = await reader.collect()
      return new Map(resourceMetrics.scopeMetrics.flatMap((scope) => scope.metrics).flatMap(seriesOf))
    }
  },
}

function parseScrape(text: string): Scrape {
  return new Map(Array.from(text.matchAll(/^(copycat_.*) (\S+)$/gm), ([, series, value]) => [series!, Number(value)]))
}

const unitSuffixes: Readonly<Record<string, string>> = { s: '_seconds', d: '_days', By: '_bytes' }

/** Converts a metric as OpenTelemetry's Collector does for Prometheus. */
function seriesOf(metric: MetricData): [string, number][] {
  const name = metric.descriptor.name.replaceAll('.', '_') + (unitSuffixes[metric.descriptor.unit] ?? '')

  if (metric.dataPointType !== DataPointType.HISTOGRAM) {
    const suffix = metric.dataPointType === DataPointType.SUM ? '_total' : ''
    return metric.dataPoints.map(({ attributes, value }) => [name + suffix + labelsOf(attributes), value as number])
  }

  return metric.dataPoints.flatMap(({ attributes, value: { buckets, count, sum = 0 } }): [string, number][] => {
    let upTo = 0
    const cumulative = buckets.counts.map((inBucket, at): [string, number] => {
      upTo += inBucket
      return [`${name}_bucket${labelsOf({ le: buckets.boundaries[at] ?? '+Inf', ...attributes })}`, upTo]
    })

    return [...cumulative, [`${name}_sum${labelsOf(attributes)}`, sum], [`${name}_count${labelsOf(attributes)}`, count]]
  })
}

function labelsOf(attributes: object): string {
  const labels = Object.entries(attributes).map(([name, value]) => `${name.replaceAll('.', '_')}="${String(value)}"`)
  return `{${labels.join()}}`
}
