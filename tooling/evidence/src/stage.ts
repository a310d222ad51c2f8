import { once } from 'node:events'
import path from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { type Detours, Network, ProcessCluster, type Program, startProgram } from '@copycat-tooling/chaos'
import { bundle } from '@copycat-tooling/sim/bundle'
import type { ClientStart, ToClient } from './client-messages.ts'

/** The ids of the members. Each has a client process with the same number. */
export const ids: readonly number[] = [1, 2, 3]

/** A snapshot frees only whole files of the log. With small files, a member that was away soon needs the snapshot. */
const storage = { maxSegmentSize: 64 * 1024 }

/** Three members, three client processes, and the network between them. */
export class Stage {
  readonly cluster: ProcessCluster
  readonly network: Network = new Network()
  /** Start of the run on `process.hrtime`. */
  readonly origin: bigint = process.hrtime.bigint()
  private readonly journals: string
  private readonly clientProgram: URL
  private readonly clients = new Map<number, Program>()
  private readonly detours = new Map<string, Detours>()
  private round = 0
  private started = 0

  private constructor(cluster: ProcessCluster, clientProgram: URL, journals: string) {
    this.cluster = cluster
    this.clientProgram = clientProgram
    this.journals = journals
  }

  /**
   * Builds the programs of members and clients from the sources. Starts nothing yet.
   * @param journals folder for the journals of the clients. The folder `members` beside it gets the directories of the members.
   * @param mutant name of a bug that is put into both programs.
   */
  static async prepare(journals: string, mutant: string | undefined): Promise<Stage> {
    const built = async (source: URL): Promise<URL> => pathToFileURL(await bundle(fileURLToPath(source), { mutant }))
    const clientProgram = await built(new URL('./client-process.ts', import.meta.url))
    const cluster = await ProcessCluster.plan({ storage, directory: path.join(journals, '../members') })
    cluster.program = await built(cluster.program)
    return new Stage(cluster, clientProgram, journals)
  }

  async start(): Promise<void> {
    const servers = new Map(this.cluster.members.map(({ id, port }) => [`member ${id}`, port]))
    for (const name of ids.flatMap((id) => [`member ${id}`, `client ${id}`]))
      this.detours.set(name, await this.network.detours(name, servers))
    await Promise.all(ids.map((id) => this.startMember(id)))
    await Promise.all(ids.map((id) => this.startClient(id)))
  }

  startMember(id: number): Promise<void> {
    return this.cluster.startMember(id, { detours: this.detours.get(`member ${id}`)! })
  }

  async startClient(id: number): Promise<void> {
    const client = startProgram(this.clientProgram, {
      members: this.cluster.members.map(({ host, port }) => ({ host, port })),
      home: ids.indexOf(id),
      detours: this.detours.get(`client ${id}`)!,
      journal: path.join(this.journals, `client-${++this.started}.jsonl`),
      origin: String(this.origin),
      round: this.round,
    } satisfies ClientStart)
    this.clients.set(id, client)
    await answerOf(client)
  }

  signalClient(id: number, signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.clients.get(id)!.process.kill(signal)
  }

  async killClient(id: number): Promise<void> {
    const client = this.clients.get(id)!
    client.process.kill('SIGKILL')
    await client.ended
  }

  /** Lets the clients go on with new keys. */
  nextRound(): Promise<void> {
    return this.tell(++this.round)
  }

  /** Lets the clients make no more calls, but finish the jobs. */
  rest(): Promise<void> {
    return this.tell('rest')
  }

  async stop(): Promise<void> {
    await Promise.all([...this.clients.keys()].map((id) => this.killClient(id)))
    await this.cluster.stop()
    this.network.close()
  }

  private async tell(message: ToClient): Promise<void> {
    const clients = [...this.clients.values()]

    // If a client has ended, `answerOf` tells why.
    for (const client of clients) client.process.send(message, () => {})
    await Promise.all(clients.map(answerOf))
  }
}

async function answerOf(client: Program): Promise<void> {
  const ended = client.ended.then((code) => Promise.reject(new Error(`a client has ended with ${code}: ${client.stderr()}`)))
  await Promise.race([once(client.process, 'message', { signal: AbortSignal.timeout(60_000) }), ended])
}
