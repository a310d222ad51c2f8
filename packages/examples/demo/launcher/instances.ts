import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import path from 'node:path'
import { createInterface } from 'node:readline'

/** How often each instance may be restarted because its session expired while it was starting. */
const maxRestarts = 3

interface InstancesOptions {
  /** Holds the bundled program, and gets the instances' data. */
  readonly directory: string
  /** The folder to index. */
  readonly folder: string
  readonly members: readonly string[]
  readonly secret: string
  readonly onOutput: (id: number, line: string) => void
  readonly onRestart: (id: number) => void
}

/** The processes of the application. */
export class Instances {
  /** Rejects when an instance exits by itself, and isn't restarted. */
  readonly crashed: Promise<never>
  private readonly options: InstancesOptions
  private readonly running = new Map<number, ChildProcess>()
  private readonly starting = new Set<number>()
  private readonly killed = new WeakSet<ChildProcess>()
  private readonly restarts = new Map<number, number>()
  private reportCrash!: (error: Error) => void
  private isStopped = false

  constructor(options: InstancesOptions) {
    this.options = options
    this.crashed = new Promise((_, reject) => {
      this.reportCrash = reject
    })
  }

  /** Whether every instance has added its jobs. */
  get haveStarted(): boolean {
    return this.starting.size === 0
  }

  start(id: number): void {
    if (this.isStopped) return

    const { directory, folder, onOutput } = this.options
    const program = path.join(directory, 'bin/instance.mjs')
    const child = fork(program, [folder], { cwd: directory, env: this.environmentOf(id), silent: true })
    this.running.set(id, child)

    let hasExpired = false
    this.starting.add(id)
    child.once('message', (message) => {
      if (message === 'expired') hasExpired = true
      else this.starting.delete(id)
    })
    createInterface(child.stdout!).on('line', (line) => onOutput(id, line))

    // Warnings about a lost member are expected here, so the log is only shown after a crash.
    let log = ''
    child.stderr!.on('data', (chunk) => (log = `${log}${chunk}`.slice(-4_000)))
    child.once('close', () => {
      this.running.delete(id)
      if (this.killed.has(child)) return

      if (hasExpired) this.restart(id)
      else this.reportCrash(new Error(`Instance ${id} exited unexpectedly. Its log ends with:\n${log}`))
    })
  }

  async kill(id: number): Promise<void> {
    const child = this.running.get(id)
    if (child === undefined) return

    // `child.killed` would stay false if the process has just exited by itself.
    this.killed.add(child)
    child.kill('SIGKILL')
    await once(child, 'close')
  }

  async stop(): Promise<void> {
    this.isStopped = true
    await Promise.all([...this.running.keys()].map((id) => this.kill(id)))
  }

  private restart(id: number): void {
    const restarts = this.restarts.get(id) ?? 0
    if (restarts === maxRestarts) {
      const advice = 'Try again when this machine is less busy.'
      this.reportCrash(new Error(`Instance ${id} lost its session again after ${maxRestarts} restarts. ${advice}`))
      return
    }

    this.restarts.set(id, restarts + 1)
    this.options.onRestart(id)
    this.start(id)
  }

  private environmentOf(id: number): NodeJS.ProcessEnv {
    const { directory, members, secret } = this.options
    // The shell may have the settings of a real cluster.
    const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('COPYCAT_'))

    return {
      ...Object.fromEntries(inherited),
      COPYCAT_MEMBERS: members.join(','),
      COPYCAT_SECRET: secret,
      COPYCAT_ID: String(id),
      COPYCAT_DATA_DIR: path.join(directory, 'data', String(id)),
    }
  }
}
