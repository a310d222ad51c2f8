import { type ChildProcess, spawn, type SpawnOptions } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import type { StoreAddress } from '../load/messages.ts'
import type { Connection, Route } from '../rows.ts'
import { cpuOf, kill } from './programs.ts'
import type { System } from './system.ts'

/** How to run the servers of another system. */
export interface Servers {
  readonly name: string
  readonly kind: StoreAddress['kind']
  readonly program: string
  /** The arguments of each server, and the port for its clients. */
  readonly servers: readonly ({ readonly args: readonly string[] } & Pick<StoreAddress, 'port' | 'adminPort'>)[]
  readonly spawnOptions?: SpawnOptions
  /** For a program that would leave processes behind after the default, SIGKILL. */
  readonly stopSignal?: NodeJS.Signals
  /** Asks the server at a port. It gives undefined, or rejects, while the server does not serve. */
  roleAt(port: number): Promise<Connection | undefined>
  /** Is called when the servers have stopped. */
  cleanUp?(): Promise<void>
}

const host = '127.0.0.1'

/** Longest time in milliseconds until all servers serve. */
const startTimeout = 60_000

/** The servers of an installed program, on loopback ports. */
export class ProgramSystem implements System {
  readonly name: string
  private readonly setup: Servers
  private readonly processes: ChildProcess[]

  private constructor(setup: Servers) {
    this.name = setup.name
    this.setup = setup
    this.processes = setup.servers.map((_, at) => this.spawn(at))
  }

  /** Starts the servers. Resolves when they have a leader. */
  static async start(setup: Servers): Promise<ProgramSystem> {
    const system = new ProgramSystem(setup)
    try {
      await system.roles()
      return system
    } catch (error) {
      await system.stop()
      throw error
    }
  }

  /** A single server also stands in for a follower. For `cluster`, the clients get the leader's address. */
  async address(route: Route): Promise<StoreAddress> {
    const role = route === 'cluster' ? 'leader' : route
    const { args: _, ...ports } = this.setup.servers[Math.max(0, (await this.roles()).indexOf(role))]!
    return { kind: this.setup.kind, host, ...ports }
  }

  async cpu(): Promise<number> {
    return (await Promise.all(this.processes.map(cpuOf))).reduce((sum, each) => sum + each, 0)
  }

  async leaderPid(): Promise<number> {
    return this.processes[(await this.roles()).indexOf('leader')]!.pid!
  }

  async restart(pid: number): Promise<void> {
    const at = this.processes.findIndex((each) => each.pid === pid)
    await kill(this.processes[at]!)
    this.processes[at] = this.spawn(at)
    await this.roles()
  }

  async stop(): Promise<void> {
    await Promise.all(this.processes.map((each) => kill(each, this.setup.stopSignal)))
    await this.setup.cleanUp?.()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }

  private spawn(at: number): ChildProcess {
    return spawn(this.setup.program, this.setup.servers[at]!.args, { ...this.setup.spawnOptions, stdio: 'ignore' })
  }

  /** Waits until every server serves, and one leads. */
  private async roles(): Promise<readonly (Connection | undefined)[]> {
    for (const end = Date.now() + startTimeout; Date.now() < end; await delay(50)) {
      const ended = this.processes.find(({ exitCode }) => exitCode !== null)
      if (ended !== undefined) throw new Error(`${ended.spawnargs.join(' ')} has ended with ${ended.exitCode}`)

      const roles = await Promise.all(this.setup.servers.map(({ port }) => this.setup.roleAt(port).catch(() => undefined)))
      if (!roles.includes(undefined) && roles.filter((role) => role === 'leader').length === 1) return roles
    }
    throw new Error(`${this.name} does not serve within ${startTimeout} ms`)
  }
}

/** Sends a text to a server, and returns all that it answers until it closes the connection. */
export async function ask(port: number, question: string): Promise<string> {
  const socket = connect({ host, port, signal: AbortSignal.timeout(1_000) }).setEncoding('utf8')
  let answer = ''
  socket.on('data', (text: string) => (answer += text)).write(question)
  await once(socket, 'close')
  return answer
}
