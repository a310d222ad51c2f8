import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { freePorts } from '@copycat-tooling/chaos'
import { LoadClient } from '../load/load-client.ts'
import type { MemberOptions, StoreAddress } from '../load/messages.ts'
import type { Connection, Route } from '../rows.ts'
import type { System } from './system.ts'

/** Milliseconds after which a cluster that has no leader, or a member that is not ready, counts as broken. */
const patience = 20_000

/** Three processes with a replica each. They have a secret, and otherwise default options. */
export class CopycatSystem implements System {
  readonly name = 'copycat'
  /** In the order of the members. */
  readonly processes: LoadClient[] = []
  private readonly members: MemberOptions['members']
  private readonly directory: string
  private readonly nodeOptions: readonly string[]

  private constructor(members: MemberOptions['members'], directory: string, nodeOptions: readonly string[]) {
    this.members = members
    this.directory = directory
    this.nodeOptions = nodeOptions
  }

  /** @param nodeOptions command-line options of Node.js for the processes. */
  static async start(directory: string, nodeOptions: readonly string[] = []): Promise<CopycatSystem> {
    const members = (await freePorts(3)).map((port, at) => ({ id: at + 1, host: '127.0.0.1', port }))
    const system = new CopycatSystem(members, directory, nodeOptions)
    try {
      await Promise.all(members.map((_, at) => system.startMember(at)))
    } catch (error) {
      await system.stop()
      throw error
    }

    return system
  }

  async address(route: Route): Promise<StoreAddress> {
    const members = this.members.map(({ host, port }) => ({ host, port }))
    if (route === 'cluster') return { kind: 'copycat', ...members[0]!, members }
    return { kind: 'copycat', ...members[await this.find(route)]! }
  }

  async embedded(role: Connection): Promise<LoadClient> {
    return this.processes[await this.find(role)]!
  }

  async cpu(): Promise<number> {
    const statuses = await Promise.all(this.processes.map((process) => process.status()))
    return statuses.reduce((sum, { cpu }) => sum + cpu, 0)
  }

  async leaderPid(): Promise<number> {
    return (await this.embedded('leader')).pid
  }

  async restart(pid: number): Promise<void> {
    const at = this.processes.findIndex((process) => process.pid === pid)
    await this.processes[at]!.kill()
    await this.startMember(at)
  }

  /** Process ids by part: `leader` and the followers. */
  async parts(): Promise<ReadonlyMap<number, string>> {
    const leader = await this.find('leader')
    return new Map(this.processes.map(({ pid }, at) => [pid, at === leader ? 'leader' : `follower-${at + 1}`]))
  }

  /** Ends the processes in such a way that they can still write their profiles. */
  async terminate(): Promise<void> {
    await Promise.all(this.processes.map((process) => process.stop()))
  }

  async stop(): Promise<void> {
    await Promise.all(this.processes.map((process) => process.kill()))
  }

  private async startMember(at: number): Promise<void> {
    const { members } = this
    const { id: memberId } = members[at]!
    const process = (this.processes[at] = new LoadClient(this.nodeOptions))
    await process.startMember({ memberId, members, directory: path.join(this.directory, String(memberId)) })
    for (const end = performance.now() + patience; !(await process.status()).isReady; await delay(10))
      if (performance.now() > end) throw new Error(`member ${memberId} was not ready within ${patience} ms`)
  }

  /** The position of a member with this role, as soon as there is a leader. */
  private async find(role: Connection): Promise<number> {
    for (const end = performance.now() + patience; performance.now() < end; await delay(10)) {
      const leads = (await Promise.all(this.processes.map((process) => process.status()))).map(({ isLeader }) => isLeader)
      if (leads.includes(true)) return leads.indexOf(role === 'leader')
    }
    throw new Error(`no member became the leader within ${patience} ms`)
  }
}
