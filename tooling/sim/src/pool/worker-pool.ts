import { type ChildProcess, fork } from 'node:child_process'
import path from 'node:path'
import { bundle } from './bundle.ts'
import { harnessFailures, type Job, type Outcome } from './job.ts'

/** How a {@link WorkerPool} works. */
export interface WorkerPoolOptions {
  /** Processes at a time. */
  readonly workers: number
  /**
   * Longest time of a job in real milliseconds; after it the job counts as one that does not end. A run of the profile `long`
   * or `overload` gets ten times as much, because it has that much more to do. @default 120_000
   */
  readonly limit?: number
  /** The Node.js executable that runs the jobs. @default that of this process */
  readonly execPath?: string
}

/**
 * A run is short and uses most of the code. It takes a fifth less time when functions are compiled at once, though badly, and a
 * tenth less when the optimizing compiler inlines little. Most objects live shortly: with more space for new ones the collector
 * copies fewer. Every processor has a worker, so threads for the compiler and the collector would make runs a tenth slower.
 */
const execArgv = [
  '--always-sparkplug',
  '--single-threaded',
  '--min-semi-space-size=64',
  '--max-semi-space-size=64',
  '--no-minor-gc-task',
  '--max-inlined-bytecode-size=150',
  '--max-inlined-bytecode-size-cumulative=300',
]

const limitSteps = 20
const maxMessageLength = 2_000
const workerEntry = path.join(import.meta.dirname, 'worker-process.ts')

/** A job that waits for a process. */
interface Waiting {
  readonly program: string
  readonly resolve: (worker: Worker) => void
}

/**
 * Processes that run jobs, one at a time each. They run a bundle of the sources, because builds have no instruments; each mutant
 * has a bundle of its own. A process that dies or hangs fails its job and is replaced. Jobs with the same mutant start in the
 * order in which they were handed in.
 */
export class WorkerPool {
  private readonly options: Required<WorkerPoolOptions>
  private readonly idle: Worker[] = []
  private readonly all = new Set<Worker>()
  private readonly waiting: Waiting[] = []
  private isClosed = false

  constructor(options: WorkerPoolOptions) {
    this.options = { limit: 120_000, execPath: process.execPath, ...options }
  }

  /** Runs a job as soon as a process is free; never rejects for what happens in the run. */
  async run(job: Job): Promise<Outcome> {
    const worker = await this.take(await bundle(workerEntry, { mutant: job.mutant }))
    const isLengthy = job.options.profile === 'long' || job.options.profile === 'overload'
    const outcome = await worker.run(job, this.options.limit * (isLengthy ? 10 : 1))
    this.release(worker)
    return outcome
  }

  /** Ends all processes; jobs that are in progress count as crashed. */
  close(): void {
    this.isClosed = true
    for (const worker of this.all) worker.end()
  }

  private take(program: string): Promise<Worker> {
    const free = this.idle.findIndex((worker) => worker.program === program)
    if (free >= 0) return Promise.resolve(this.reuse(this.idle.splice(free, 1)[0]!, program))
    if (this.all.size < this.options.workers) return Promise.resolve(this.add(program))

    const other = this.idle.pop()
    if (other !== undefined) return Promise.resolve(this.reuse(other, program))

    return new Promise((resolve) => {
      this.waiting.push({ program, resolve })
    })
  }

  private add(program: string): Worker {
    const worker = new Worker(this.options.execPath, program)
    this.all.add(worker)
    return worker
  }

  /** The process itself, or a new one in its place if it has ended or runs another program. */
  private reuse(worker: Worker, program: string): Worker {
    if (worker.isUsable && worker.program === program) return worker

    worker.end()
    this.all.delete(worker)
    return this.add(program)
  }

  private release(worker: Worker): void {
    if (this.isClosed) return
    const next = this.waiting.shift()
    if (next === undefined) this.idle.push(worker)
    else next.resolve(this.reuse(worker, next.program))
  }
}

class Worker {
  readonly program: string
  private readonly child: ChildProcess
  /** The end of its standard error. */
  private errorText = ''
  isUsable = true

  constructor(execPath: string, program: string) {
    this.program = program
    this.child = fork(program, [], { execPath, execArgv, stdio: ['ignore', 'ignore', 'pipe', 'ipc'] })
    this.child.stderr?.setEncoding('utf8').on('data', (text: string) => {
      this.errorText = (this.errorText + text).slice(-maxMessageLength)
    })

    this.child.on('error', () => this.end())
    this.child.on('exit', () => {
      this.isUsable = false
    })
  }

  run(job: Job, limit: number): Promise<Outcome> {
    const { child } = this
    return new Promise((resolve) => {
      const settle = (outcome: Outcome): void => {
        clearInterval(timer)
        child.off('message', onMessage).off('close', onClose)
        resolve(outcome)
      }

      const onMessage = (outcome: Outcome): void => settle(outcome)
      const onClose = (code: number | null, signal: string | null): void => {
        this.isUsable = false
        settle({
          job,
          failure: {
            invariant: harnessFailures.crash,
            text: `the process ended with ${signal ?? code ?? 'an error'}: ${this.errorText}`,
          },
        })
      }

      // Counted in steps, so that a pause of the whole search, such as the sleep of a laptop, fails no run.
      let steps = 0
      const timer = setInterval(() => {
        if (++steps < limitSteps) return
        this.end()
        settle({ job, failure: { invariant: harnessFailures.noEnd, text: `did not end within ${limit / 1_000} s` } })
      }, limit / limitSteps)

      child.once('message', onMessage).once('close', onClose)
      if (child.connected) child.send(job, () => {})
      else onClose(child.exitCode, child.signalCode)
    })
  }

  end(): void {
    this.isUsable = false
    this.child.kill('SIGKILL')
  }
}
