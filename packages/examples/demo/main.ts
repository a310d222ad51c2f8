import { randomBytes } from 'node:crypto'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { AdminClient } from '@copycat/client'
import { type ServedConsole, serveConsole } from '@copycat/console'
import { TcpTransport } from '@copycat/transport-tcp'
import { ProcessCluster, type Program, startProgram } from '@copycat-tooling/chaos'
import type { ClientConfiguration, FromReader, FromWriter } from './client-messages.ts'
import { exitCodeOf } from './comparison.ts'
import { liveView, type Progress } from './live-view.ts'
import { bytesBelow, table } from './report.ts'
import { Screen } from './screen.ts'

const root = fileURLToPath(new URL('../../..', import.meta.url))
const minEntries = 30_000

/** Milliseconds between two pictures of the live view. */
const viewMillis = 250

const next = `
What to try next:
  README.md, "Quick start"                  a job queue, a lock and a map, then three instances
  packages/docs/manual/resources/custom.md  a resource of your own
  packages/replica/README.md                options, health, members that come and go, backups`

/**
 * Stores real data while the leader is killed, and checks that nothing is lost. There are three replica processes. A client
 * process stores the manifests of all installed packages. When half of them are stored, the demo kills the leader and starts it
 * again. A second client process reads everything and compares.
 */
class Demo {
  private readonly screen = new Screen()
  private readonly programs: Program[] = []
  private directory: string | undefined
  private cluster: ProcessCluster | undefined
  private console: ServedConsole | undefined
  private progress: Progress = { acknowledged: 0, entries: 0, rate: 0 }
  private half: (() => void) | undefined

  async run(): Promise<number> {
    this.say('starting three replica processes; they keep their data in a temporary folder')
    const directory = await mkdtemp(join(tmpdir(), 'copycat-demo-'))
    this.directory = directory
    this.cluster = await ProcessCluster.start({ directory })
    const token = randomBytes(12).toString('base64url')
    this.console = await serveConsole({ members: this.cluster.addresses, transport: new TcpTransport(), token })
    this.say(`watch the cluster at ${this.console.url} while the demo runs; the token is ${token}`)
    const leader = await this.cluster.leader()
    const [follower, other] = this.cluster.members.map(({ id }) => id).filter((id) => id !== leader) as [number, number]
    this.say(`member ${leader} leads; a client process stores package manifests through member ${follower}, 64 in flight`)
    const viewing = this.view(this.cluster)
    const [written] = await Promise.all([this.write(follower), this.killAtHalf(leader)])
    await this.cluster.caughtUp()
    await viewing.stop()
    this.say(
      `all ${written.acknowledged.length} writes are acknowledged; another client process reads them through member ${other}`,
    )
    const read = await this.read(other, written)
    const bytes = await bytesBelow(directory)
    this.screen.print(
      table([
        ['entries', read.read],
        ['acknowledged', written.acknowledged.length],
        ['lost', read.lost.length],
        ['applied twice', read.appliedTwice.length],
        ['time without a leader', `${Math.round(written.longestGap)} ms`],
        ['operations per second', Math.round((1000 * written.acknowledged.length) / written.millis)],
        ['on disk, mostly reserved', `${Math.round(bytes / 1e6)} MB`],
      ]),
    )
    this.screen.print(next)
    return exitCodeOf(read)
  }

  /** Ends all started processes, and removes their data. */
  async stop(): Promise<void> {
    await this.console?.close()
    for (const program of this.programs) program.process.kill('SIGKILL')
    await this.cluster?.stop()
    if (this.directory !== undefined) await rm(this.directory, { recursive: true, force: true })
  }

  private say(line: string): void {
    this.screen.say(line)
  }

  /** Shows the members and the progress until it is stopped. */
  private view(cluster: ProcessCluster): { stop(): Promise<void> } {
    const admin = new AdminClient({ members: cluster.addresses, transport: new TcpTransport(), timeout: 1_000 })
    let isOver = false
    const draw = async (): Promise<void> => {
      for (;;) {
        const before = { at: performance.now(), acknowledged: this.progress.acknowledged }
        await delay(viewMillis)
        const reports = await admin.reports()
        if (isOver) return
        const rate = (1000 * (this.progress.acknowledged - before.acknowledged)) / (performance.now() - before.at)
        this.screen.show(liveView(reports, { ...this.progress, rate }))
      }
    }
    const drawing = process.stdout.isTTY ? draw() : Promise.resolve()
    return {
      stop: async () => {
        isOver = true
        await drawing
        this.screen.show([])
        await admin.close()
      },
    }
  }

  private async killAtHalf(leader: number): Promise<void> {
    await new Promise<void>((resolve) => {
      this.half = resolve
    })
    const cluster = this.cluster!
    this.say(`half of them are acknowledged (${this.progress.acknowledged}); killing the leader, member ${leader}`)
    await cluster.kill(leader)
    this.say(`member ${await cluster.leader()} leads, and the writes go on`)
    await cluster.startMember(leader)
    this.say(`member ${leader} runs again with its old directory`)
  }

  private async write(server: number): Promise<Extract<FromWriter, { type: 'done' }>> {
    return this.client('./writer.ts', server, undefined, (message: FromWriter) => {
      if (message.type === 'done') return message
      const { acknowledged, entries } = message
      this.progress = { ...this.progress, acknowledged, entries }
      if (acknowledged % 10_000 === 0) this.say(`${acknowledged} of ${entries} acknowledged`)
      if (acknowledged * 2 >= entries) this.half?.()
      return undefined
    })
  }

  private async read(
    server: number,
    written: Extract<FromWriter, { type: 'done' }>,
  ): Promise<Extract<FromReader, { type: 'done' }>> {
    return this.client(
      './reader.ts',
      server,
      { acknowledged: written.acknowledged, foundPresent: written.foundPresent },
      (message: FromReader) => (message.type === 'done' ? message : undefined),
    )
  }

  private client<Message, Done>(
    program: string,
    server: number,
    first: object | undefined,
    take: (message: Message) => Done | undefined,
  ): Promise<Done> {
    const configuration: ClientConfiguration = { server: this.cluster!.addressOf(server), root, minEntries }
    const started = startProgram(new URL(program, import.meta.url), configuration)
    this.programs.push(started)
    if (first !== undefined) started.process.send(first)
    return new Promise((resolve, reject) => {
      started.process.on('message', (message) => {
        const done = take(message as Message)
        if (done !== undefined) resolve(done)
      })
      void started.ended.then((code) => reject(new Error(`${program} ended with ${code}: ${started.stderr()}`)))
    })
  }
}

const demo = new Demo()
let isInterrupted = false
for (const signal of ['SIGINT', 'SIGTERM'] as const) {
  process.once(signal, () => {
    isInterrupted = true
    void demo.stop().finally(() => process.exit(130))
  })
}
try {
  process.exitCode = await demo.run()
} catch (error) {
  // Processes that were ended on purpose are no failure.
  if (!isInterrupted) console.error(error)
  process.exitCode = 1
} finally {
  await demo.stop()
}
