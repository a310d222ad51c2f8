import { ProcessCluster } from '@copycat-tooling/chaos'
import type { Route } from '../rows.ts'
import type { StoreAddress } from '../load/messages.ts'
import type { System } from './system.ts'

/** Three replica processes with default options. */
export class CopycatSystem implements System {
  readonly name = 'copycat'
  private readonly cluster: ProcessCluster

  private constructor(cluster: ProcessCluster) {
    this.cluster = cluster
  }

  /** @param nodeOptions command-line options of Node.js for the processes. */
  static async start(directory: string, nodeOptions: readonly string[] = []): Promise<CopycatSystem> {
    return new CopycatSystem(await ProcessCluster.start({ directory, nodeOptions }))
  }

  async address(route: Route): Promise<StoreAddress> {
    const leader = await this.cluster.leader()
    const { host, port } = this.cluster.members.find(({ id }) => (id === leader) === (route !== 'follower'))!
    if (route !== 'cluster') return { kind: 'copycat', host, port }
    return { kind: 'copycat', host, port, members: this.cluster.members.map((each) => ({ host: each.host, port: each.port })) }
  }

  async cpu(): Promise<number> {
    const reports = await Promise.all(this.cluster.members.map(({ id }) => this.cluster.report(id)))
    return reports.reduce((sum, report) => sum + (report?.cpuMicros ?? 0), 0) / 1e6
  }

  async leaderPid(): Promise<number> {
    return this.cluster.pidOf(await this.cluster.leader())
  }

  async restart(pid: number): Promise<void> {
    const { id } = this.cluster.members.find(
      (member) => !this.cluster.isRunning(member.id) || this.cluster.pidOf(member.id) === pid,
    )!
    await this.cluster.replace(id)
    await this.cluster.caughtUp()
  }

  /** Process ids by part: `leader` and the followers. */
  async parts(): Promise<ReadonlyMap<number, string>> {
    const leader = await this.cluster.leader()
    return new Map(this.cluster.members.map(({ id }) => [this.cluster.pidOf(id), id === leader ? 'leader' : `follower-${id}`]))
  }

  /** Ends the processes in such a way that they can still write their profiles. */
  async terminate(): Promise<void> {
    await Promise.all(this.cluster.members.map(({ id }) => this.cluster.kill(id, 'SIGTERM')))
  }

  stop(): Promise<void> {
    return this.cluster.stop()
  }
}
