import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'

/** The labels of a series. */
export type Labels = Readonly<Record<string, string>>

const seconds: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3_600 }

/**
 * The same rules with a tenth of their durations, so that a test need not wait for minutes. A rule waits 10 seconds at most, and
 * looks back 60 seconds at most. Thresholds stay as they are.
 */
function hurried(rules: string): string {
  return rules.replaceAll(/(for: |offset |\[)(\d+)([smh])\b/g, (_, before: string, count: string, unit: string) => {
    const tenth = (Number(count) * seconds[unit]!) / 10
    return `${before}${Math.min(tenth, before === '[' ? 60 : 10)}s`
  })
}

/** The program `prometheus` of this machine. It scrapes ports of 127.0.0.1, and evaluates rules, once a second. */
export class Prometheus implements AsyncDisposable {
  private readonly directory = mkdtempSync(join(tmpdir(), 'copycat-prometheus-'))
  private readonly address: string
  private readonly process: ChildProcess
  private readonly ended: Promise<unknown>
  private log = ''

  private constructor(rules: string, ports: readonly number[], port: number) {
    this.address = `127.0.0.1:${port}`
    const configuration = {
      global: { scrape_interval: '1s', evaluation_interval: '1s' },
      rule_files: ['rules.yml'],
      scrape_configs: [{ job_name: 'copycat', static_configs: [{ targets: ports.map((one) => `127.0.0.1:${one}`) }] }],
    }

    writeFileSync(join(this.directory, 'rules.yml'), hurried(rules))
    writeFileSync(join(this.directory, 'prometheus.yml'), JSON.stringify(configuration))

    const args = ['--config.file=prometheus.yml', '--storage.tsdb.path=data', `--web.listen-address=${this.address}`]
    this.process = spawn('prometheus', args, { cwd: this.directory, stdio: ['ignore', 'ignore', 'pipe'] })
    this.process.stderr!.on('data', (chunk) => (this.log += String(chunk)))
    this.ended = once(this.process, 'close')
  }

  /** Resolves when it has tried to scrape each port. @throws (rejects) when it is not installed, or refuses the rules. */
  static async start(rules: string, ports: readonly number[]): Promise<Prometheus> {
    if (spawnSync('prometheus', ['--version']).error !== undefined) {
      throw new Error(
        'This test needs the program `prometheus` on the PATH. '
          + 'Install it with `apt-get install prometheus` or `brew install prometheus`.',
      )
    }

    const prometheus = new Prometheus(rules, ports, (await freePorts(1))[0]!)
    for (const end = Date.now() + 60_000; Date.now() < end && prometheus.process.exitCode === null; await delay(250)) {
      if ((await prometheus.query('up').catch(() => [])).length === ports.length) return prometheus
    }

    await prometheus[Symbol.asyncDispose]()
    throw new Error(`Prometheus has not started:\n${prometheus.log}`)
  }

  /** The series that a query finds now. @throws (rejects) when the query is invalid. */
  async query(query: string): Promise<Labels[]> {
    const response = await fetch(`http://${this.address}/api/v1/query?${new URLSearchParams({ query }).toString()}`)
    const { data, error } = (await response.json()) as { data?: { result: { metric: Labels }[] }; error?: string }
    if (data === undefined) throw new Error(`${query}: ${error}`)

    return data.result.map(({ metric }) => metric)
  }

  /** The names of the alerts that fire now. */
  async firing(): Promise<string[]> {
    return (await this.query('group by (alertname) (ALERTS{alertstate="firing"})')).map(({ alertname }) => alertname!)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.process.kill('SIGKILL')
    await this.ended
    rmSync(this.directory, { recursive: true, force: true })
  }
}
