import { deepStrictEqual } from 'node:assert'
import { RaftClient } from '@copycat/client'
import { TcpTransport } from '@copycat/transport-tcp'
import { Append, Read } from './append-machine.ts'

/** Two clients that append lines without a pause, to see that no line is lost or there twice. */
export class Writers {
  private readonly transport: TcpTransport
  private readonly clients: readonly RaftClient[]
  private readonly work: Promise<readonly number[]>
  private isStopped = false
  /** Milliseconds, since the last look. */
  private gap = 0

  private constructor(transport: TcpTransport, clients: readonly RaftClient[]) {
    this.transport = transport
    this.clients = clients
    this.work = Promise.all(clients.map((client, at) => this.write(client, at)))
  }

  /** @param members addresses of a cluster that runs the append-only test state machine. */
  static async start(members: readonly string[]): Promise<Writers> {
    const transport = new TcpTransport()
    const open = (): Promise<RaftClient> => RaftClient.open({ members, transport })
    return new Writers(transport, [await open(), await open()])
  }

  /** The longest time between two answers of a client since the last call, with its unit. */
  takeGap(): string {
    const { gap } = this
    this.gap = 0
    return `${Math.round(gap)} ms`
  }

  /**
   * @returns how many lines there are.
   * @throws (rejects) when a line was lost, is there twice, or in another order than that of its client.
   */
  async stop(): Promise<number> {
    this.isStopped = true
    const counts = await this.work
    const lines: string[] = []
    for (;;) {
      const page = await this.clients[0]!.submit(new Read(lines.length, 1_000))
      if (page.length === 0) break
      lines.push(...page)
    }

    await Promise.all(this.clients.map((client) => client.close()))
    await this.transport.close()

    for (const [at, count] of counts.entries())
      deepStrictEqual(
        lines.filter((line) => line.startsWith(`${at}:`)),
        Array.from({ length: count }, (_, line) => `${at}:${line}`),
      )

    return lines.length
  }

  private async write(client: RaftClient, at: number): Promise<number> {
    let count = 0
    for (let last = performance.now(); !this.isStopped; last = performance.now()) {
      await Promise.all(Array.from({ length: 4 }, () => client.submit(new Append(`${at}:${count++}`))))
      this.gap = Math.max(this.gap, performance.now() - last)
    }

    return count
  }
}
