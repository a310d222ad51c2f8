import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { parser } from '@prometheus-io/lezer-promql'
import { Registry } from '@prometheus-io/client'
import { describe, expect, it } from 'vitest'
import { parse as parseYaml } from 'yaml'
import { collectMetrics } from '../src/index.ts'

const packageFile = (name: string): string => readFileSync(new URL(`../${name}`, import.meta.url), 'utf8')

/** The labels of each series that Prometheus gets. It adds `job` itself. */
function labelsOfSeries(): Map<string, string[]> {
  const register = new Registry()
  const listener = collectMetrics({ register })
  const metrics = register.getMetricsAsArray() as unknown as { name: string; type: string; labelNames: string[] }[]
  listener.close()

  return new Map(
    metrics.flatMap(({ name, type, labelNames }): [string, string[]][] => {
      const labels = [...labelNames, 'job']
      if (type !== 'histogram') return [[name, labels]]

      return [
        [`${name}_bucket`, [...labels, 'le']],
        [`${name}_count`, labels],
      ]
    }),
  )
}

const series = labelsOfSeries()

/** What is wrong with a query. @param shown labels that a legend or a summary takes from its result. */
function mistakesOf(given: string, shown: readonly string[] = []): string[] {
  // A name with an optional unit stands for the name with that unit.
  const query = given.replaceAll(/\{__name__=~"(\w+)\((\w+)\)\?(\w*)"(?:, )?/g, '$1$2$3{')
  const mistakes: string[] = []
  const names: string[] = []
  const labels = [...shown]
  parser.parse(query).iterate({
    enter: ({ type, from, to }) => {
      if (type.isError) mistakes.push(`syntax at ${from}`)
      if (type.name === 'Identifier') names.push(query.slice(from, to))
      if (type.name === 'LabelName') labels.push(query.slice(from, to))
    },
  })

  if (names.length === 0) mistakes.push('no metric')
  const known = names.flatMap((name) => series.get(name) ?? [])
  return [...mistakes, ...names.filter((name) => !series.has(name)), ...labels.filter((label) => !known.includes(label))]
}

const captured = (text: string, pattern: RegExp): string[] => Array.from(text.matchAll(pattern), ([, found]) => found!)

it('the check of queries finds wrong syntax, metrics and labels', () => {
  expect(mistakesOf('max(copycat_term')).toEqual(['syntax at 16'])
  expect(mistakesOf('copycat_terms')).toEqual(['copycat_terms'])
  expect(mistakesOf('max by (le) (copycat_term{path="/"})', ['peer'])).toEqual(['peer', 'le', 'path'])
})

const { groups } = parseYaml(packageFile('alerts.example.yml')) as {
  groups: { rules: { alert: string; expr: string; annotations: { summary: string; description: string } }[] }[]
}
const rules = groups.flatMap((group) => group.rules)

/** Whether a query selects the problems with this code. */
function selectsProblem(query: string, code: string): boolean {
  const selectors = query.matchAll(/copycat_problem_count\{error_type(=|=~|!~)"([^"]+)"/g)
  return [...selectors].some(([, operator, pattern]) => new RegExp(`^(${pattern})$`).test(code) === (operator !== '!~'))
}

/** Every error code in Copycat's sources. `health()` can report any of them, as the reason why a member has failed. */
function codesInSources(): string[] {
  const packages = new URL('../../', import.meta.url)
  const folders = readdirSync(packages).map((name) => new URL(`${name}/src/`, packages))
  const files = folders
    .filter((folder) => existsSync(folder))
    .flatMap((folder) => readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => new URL(name, folder)))

  const sources = files.filter(({ pathname }) => pathname.endsWith('.ts')).map((file) => readFileSync(file, 'utf8'))
  return [...new Set(sources.flatMap((source) => captured(source, /'(COPYCAT_[A-Z_]+)'/g)))]
}

it('every code that health() can report is matched by an alert, and so is a future one', () => {
  // These problems always come with a gauge that has an alert: the member is not ready, or its certificate ends within 14 days.
  const byGauge: Record<string, string> = {
    COPYCAT_STARTING: 'copycat_member_ready == 0',
    COPYCAT_NO_LEADER: 'copycat_member_ready == 0',
    COPYCAT_CERTIFICATE: 'copycat_certificate_validity_days < 14',
  }
  const isMatched = (code: string): boolean =>
    rules.some(
      ({ expr }) =>
        selectsProblem(expr, code)
        || (code in byGauge && expr.replace(/^\{__name__=~"(\w+)\((\w+)\)\?"\}/, '$1$2').startsWith(byGauge[code]!)),
    )

  const codes = [...codesInSources(), 'COPYCAT_FUTURE']

  expect(codes).toContain('COPYCAT_JOBS_NO_WORKER')
  expect(codes.filter((code) => !isMatched(code))).toEqual([])
})

it('each example alert is a valid query of metrics that exist, and says what to do', () => {
  expect(rules.length).toBeGreaterThan(5)
  for (const { alert, expr, annotations } of rules) {
    expect(mistakesOf(expr, captured(annotations.summary, /\$labels\.(\w+)/g)), alert).toEqual([])
    expect(annotations.description, alert).toMatch(/^[A-Z].*\.$/)
  }
})

it.each(['alerts.example.yml', 'dashboard.example.json'])('%s selects job queues by the name of their type', (name) => {
  const types = captured(packageFile(name), /copycat_resource_type\W+([^"\\]+)/g)

  expect(types).toEqual([DistributedJobQueue.type])
})

// OpenTelemetry's Prometheus exporter for Node.js adds no unit to a name, but its Collector does.
it('no example query depends on the unit in a name', () => {
  const queries = [...rules.map(({ expr }) => expr), ...captured(packageFile('dashboard.example.json'), /"expr": (.*)/g)]

  expect(queries.filter((query) => /\w_(bytes|seconds|days)/.test(query))).toEqual([])
})

describe('the dashboard', () => {
  const { panels, templating } = JSON.parse(packageFile('dashboard.example.json')) as {
    templating: { list: { name: string; query: string }[] }
    panels: {
      id: number
      type: string
      title: string
      gridPos: { x: number; y: number; w: number; h: number }
      targets: { expr: string; legendFormat: string }[]
    }[]
  }

  it('has valid queries of metrics that exist, each for the chosen cluster', () => {
    const charts = panels.filter(({ type }) => type !== 'row')
    expect(charts.length).toBeGreaterThan(10)
    for (const { title, targets } of charts) {
      expect(targets, title).not.toEqual([])
      for (const { expr, legendFormat } of targets) {
        expect(mistakesOf(expr.replaceAll('$__rate_interval', '1m'), captured(legendFormat, /{{(\w+)}}/g)), title).toEqual([])
        // Workers don't report their cluster.
        if (!expr.includes('copycat_job_attempt')) expect(expr, title).toContain('copycat_cluster_id=~"$cluster"')
      }
    }

    const [, metric, label] = /^label_values\((\w+), (\w+)\)$/.exec(
      templating.list.find(({ name }) => name === 'cluster')!.query,
    )!
    expect(mistakesOf(metric!, [label!])).toEqual([])
  })

  it('gives each panel an id and a place of its own', () => {
    expect(new Set(panels.map(({ id }) => id)).size).toBe(panels.length)
    const cells = panels.flatMap(({ gridPos: { x, y, w, h } }) =>
      Array.from({ length: w * h }, (_, at) => `${x + (at % w)} ${y + Math.floor(at / w)}`),
    )
    expect(new Set(cells).size).toBe(cells.length)
  })
})
