import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { ExitCode, runCli } from '@copycat/cli'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'

/** The command as users install it. */
const program: string = path.resolve(import.meta.dirname, '../../../packages/cli/dist/main.js')

/** What a command has printed, and how it has ended. */
export interface EndedCommand {
  readonly code: number
  readonly output: string
  readonly errors: string
}

/** Servers that the command `copycat` runs, each in a process of its own, and the command to look after them. */
export class CommandCluster implements AsyncDisposable {
  /** Each member has a folder here, named after its id. */
  readonly directory: string
  readonly ports: readonly number[]
  readonly servers: Map<number, ChildProcess> = new Map()
  private readonly initialMembers: number
  private init: ChildProcess | undefined

  private constructor(directory: string, ports: readonly number[], initialMembers: number) {
    this.directory = directory
    this.ports = ports
    this.initialMembers = initialMembers
  }

  /** @param others ports for members that join later. */
  static async create(initialMembers: number, others: number = 0): Promise<CommandCluster> {
    const directory = await mkdtemp(path.join(tmpdir(), 'copycat-command-'))
    await writeFile(path.join(directory, 'insecure.json'), JSON.stringify({ insecure: true }))
    return new CommandCluster(directory, await freePorts(initialMembers + others), initialMembers)
  }

  /** The initial members, as `--members` takes them. */
  get members(): string {
    return this.ports
      .slice(0, this.initialMembers)
      .map((_, at) => this.entryOf(at + 1))
      .join()
  }

  /** `id=host:port` */
  entryOf(id: number): string {
    return `${id}=127.0.0.1:${this.ports[id - 1]!}`
  }

  /** Starts the server of a member, which is insecure unless it has a `--config`. The first call also starts `copycat init`. */
  start(
    id: number,
    options: readonly string[] = [],
    members: string = this.members,
    stdio: 'ignore' | 'pipe' = 'ignore',
  ): ChildProcess {
    const args = ['server', '--id', String(id), '--data-dir', path.join(this.directory, String(id)), '--members', members]
    const config = options.includes('--config')
      ? options[options.indexOf('--config') + 1]!
      : path.join(this.directory, 'insecure.json')
    const child = spawn(process.execPath, [program, ...args, '--config', config, ...options], { stdio })
    this.init ??= spawn(process.execPath, [program, 'init', '--members', this.members, '--config', config], { stdio: 'ignore' })
    this.servers.set(id, child)
    return child
  }

  /** Runs a command in a process of its own, for commands that load the packages of servers, which takes long here. */
  runAlone(args: readonly string[]): EndedCommand {
    const env = { ...process.env, COPYCAT_MEMBERS: this.entryOf(1) }
    const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...args], { env, encoding: 'utf8' })
    return { code: status ?? -1, output: stdout, errors: stderr }
  }

  /** Runs a command in this process, which saves the time that a new one needs to start. It knows the address of member 1. */
  run(...args: string[]): Promise<EndedCommand> {
    return runCommand(this.entryOf(1), args)
  }

  /** Runs a command that must succeed. @returns what it has printed. */
  async done(...args: string[]): Promise<string> {
    const { code, output, errors } = await this.run(...args)
    if (code !== ExitCode.done) throw new Error(`copycat ${args.join(' ')} ended with ${code}: ${errors}${output}`)
    return output
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.init?.kill('SIGKILL')
    for (const server of this.servers.values()) {
      if (server.exitCode !== null || server.signalCode !== null) continue

      const ended = new Promise((resolve) => {
        server.once('exit', resolve)
      })
      server.kill('SIGKILL')
      await ended
    }
    await rm(this.directory, { recursive: true, force: true })
  }
}

/** Runs the command `copycat` in this process. @param members as `--members` takes them. */
export async function runCommand(members: string, args: string[]): Promise<EndedCommand> {
  let output = ''
  let errors = ''
  const code = await runCli(args, {
    env: { COPYCAT_MEMBERS: members },
    columns: 80,
    isInteractive: false,
    signal: new AbortController().signal,
    write: (text) => void (output += Buffer.from(text).toString()),
    writeError: (text) => void (errors += text),
    ask: () => Promise.resolve(''),
  })
  return { code, output, errors }
}
