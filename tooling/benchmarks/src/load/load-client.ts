import { type Program, startProgram } from '@copycat-tooling/chaos'
import type {
  EmbeddedOptions,
  JobLibrary,
  JobWorkloadName,
  LoadReply,
  LoadRequest,
  LoadWindow,
  MemberOptions,
  MemberStatus,
  StoreAddress,
  Traffic,
  TrafficResult,
  ValueSize,
  WindowResult,
  Work,
  WorkflowLoad,
} from './messages.ts'

/** Controls the load process. Make one call at a time. */
export class LoadClient {
  private readonly program: Program

  /** @param nodeOptions command-line options of Node.js for the process. */
  constructor(nodeOptions: readonly string[] = []) {
    this.program = startProgram(new URL('./load-process.ts', import.meta.url), {}, nodeOptions)
  }

  get pid(): number {
    return this.program.process.pid!
  }

  /** @param clients number of clients that share the load of each window. */
  async open(address: StoreAddress, clients: number = 1): Promise<void> {
    await this.call({ type: 'open', address, clients })
  }

  async fill(keys: number, size: ValueSize = 'small'): Promise<void> {
    await this.call({ type: 'fill', keys, size })
  }

  async run(window: LoadWindow): Promise<WindowResult> {
    return (await this.call({ type: 'run', window })).result!
  }

  async embed(options: EmbeddedOptions): Promise<void> {
    await this.call({ type: 'embed', options })
  }

  async prepareTraffic(seed: number): Promise<void> {
    await this.call({ type: 'prepareTraffic', seed })
  }

  async runTraffic(traffic: Traffic): Promise<TrafficResult> {
    return (await this.call({ type: 'runTraffic', traffic })).latencies!
  }

  /** @returns the milliseconds from the signal to the first write that was begun after it and succeeded. */
  async failOver(pid: number, signal: NodeJS.Signals): Promise<number> {
    return (await this.call({ type: 'failOver', pid, signal })).outage!
  }

  async openJobs(address: StoreAddress, library: JobLibrary, size: ValueSize): Promise<void> {
    await this.call({ type: 'openJobs', address, library, size })
  }

  /** @returns jobs a second. */
  async runJobs(workload: JobWorkloadName, count: number): Promise<number> {
    return (await this.call({ type: 'runJobs', workload, count })).figure!
  }

  async openWorkflows(address: StoreAddress): Promise<void> {
    await this.call({ type: 'openWorkflows', address })
  }

  async runWorkflows(load: WorkflowLoad): Promise<number> {
    return (await this.call({ type: 'runWorkflows', load })).figure!
  }

  async close(): Promise<void> {
    await this.call({ type: 'close' })
  }

  async startMember(options: MemberOptions): Promise<void> {
    await this.call({ type: 'startMember', options })
  }

  async status(): Promise<MemberStatus> {
    return (await this.call({ type: 'status' })).status!
  }

  async startCounting(): Promise<void> {
    await this.call({ type: 'startCounting' })
  }

  async stopCounting(): Promise<Work> {
    return (await this.call({ type: 'stopCounting' })).work!
  }

  /** Unlike {@link stop}, this also works on a frozen process. */
  async kill(): Promise<void> {
    this.program.process.kill('SIGKILL')
    await this.program.ended
  }

  /** Ends the process, also during a call. */
  async stop(): Promise<void> {
    if (this.program.process.connected) this.program.process.disconnect()
    await this.program.ended
  }

  private call(request: LoadRequest): Promise<LoadReply> {
    return new Promise((resolve, reject) => {
      this.program.process.once('message', (reply: LoadReply) => {
        if (reply.error === undefined) resolve(reply)
        else reject(new Error(`load process: ${reply.error}`))
      })
      void this.program.ended.then((code) =>
        reject(new Error(`the load process has ended with ${code}: ${this.program.stderr()}`)),
      )
      this.program.process.send(request)
    })
  }
}
