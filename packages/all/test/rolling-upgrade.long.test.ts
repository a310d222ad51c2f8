import path from 'node:path'
import { silentLogger } from '@copycat/utils'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { expect, it, onTestFinished } from 'vitest'
import { CopycatClient, TcpTransport } from '../src/index.ts'
import type { Program } from './open/processes.ts'
import { deployed, type Project, useProjects } from './open/project.ts'
import { findPreviousRelease, installRelease } from './releases/previous-release.ts'
import { builtInSamples, checkSamples, writeSamples } from './releases/samples.ts'

const newProject = useProjects()
const newPath = temporaryFiles()
const release = findPreviousRelease()
const ids = [1, 2, 3]
const patiently = { timeout: 60_000, interval: 25 }

/** Three members and a client, which write all the time. All but the upgraded members run the previous release. */
class MixedCluster {
  readonly upgraded = new Set<number>()
  private readonly project: Project = newProject()
  private readonly previous: string
  private readonly ports: readonly number[]
  private readonly started: Program[] = []
  private readonly running = new Map<number | 'client', Program>()

  constructor(previous: string, ports: readonly number[]) {
    this.previous = previous
    this.ports = ports
  }

  get output(): string {
    return this.started.map(({ stdout, stderr }) => stdout + stderr).join('')
  }

  process(id: number | 'client'): Program {
    return this.running.get(id)!
  }

  async start(id: number | 'client'): Promise<void> {
    const memberId = id === 'client' ? undefined : id
    const isUpgraded = memberId !== undefined && this.upgraded.has(memberId)
    const file = path.join(isUpgraded ? this.project.folder : this.previous, 'remote.mjs')
    const OPTIONS = JSON.stringify({ hasTickets: true, sessionTimeout: 30_000 })

    const program = this.project.run(file, { ...deployed(this.ports, memberId), OPTIONS })
    this.started.push(program)
    this.running.set(id, program)

    await program.prints(/^ready$/m)
    await program.ask('startWriting')
  }

  async stop(id: number, signal: NodeJS.Signals): Promise<void> {
    const program = this.process(id)
    this.running.delete(id)

    await program.ask('stopWriting')
    await program.kill(signal)
  }

  async makeLeader(id: number): Promise<void> {
    const transfer = async (): Promise<number> => {
      const leader = await this.process(id).ask<number>('leader')
      return leader === id ? id : this.process(leader).ask('transferLeadership', id)
    }

    await expect.poll(transfer, patiently).toBe(id)
  }

  /** Makes the others hold an election. The member then leads again, and can only send its past as a snapshot. */
  async crashLeader(id: number): Promise<void> {
    await this.makeLeader(id)
    await this.process(id).ask('backup', newPath())

    await this.stop(id, 'SIGKILL')
    await this.checkProgress()

    await this.start(id)
    await this.makeLeader(id)
  }

  /** The member comes back without its data, so the leader has to send it a snapshot. */
  async replaceDisk(id: number): Promise<void> {
    await this.stop(id, 'SIGKILL')
    this.project.loseDisk(id)
    await this.start(id)

    await expect.poll(() => this.process(id).ask('voters'), patiently).toEqual(ids)

    await this.checkProgress()
  }

  /** Opens a client that runs the checkout's code. */
  async connect(): Promise<CopycatClient> {
    const { COPYCAT_MEMBERS, COPYCAT_SECRET } = deployed(this.ports)
    const transport = new TcpTransport({ secrets: { members: [COPYCAT_SECRET!] }, logger: silentLogger })
    onTestFinished(() => transport.close())

    const members = COPYCAT_MEMBERS!.split(',')
    const client = await CopycatClient.open({ members, transport, sessionTimeout: 30_000, drainTimeout: 1, logger: silentLogger })
    onTestFinished(() => client.close())
    return client
  }

  /** Waits until every process has written more, and checks that each of them reads all that was ever acknowledged. */
  async checkProgress(): Promise<void> {
    for (const program of this.running.values()) {
      const countWrites = (): number => program.stdout.split('wrote').length
      await expect.poll(countWrites, { ...patiently, message: program.stderr }).toBeGreaterThan(countWrites() + 10)

      const keys = Array.from(this.output.matchAll(/^wrote (\S+)\n/gm), ([, key]) => key)
      expect(await program.ask('missing', keys)).toEqual([])
    }
  }
}

it(`a loaded cluster is upgraded from ${release}, one member at a time`, { tags: ['posix'], timeout: 1_200_000 }, async () => {
  const cluster = new MixedCluster(await installRelease(release, newPath()), await freePorts(3))
  await Promise.all(ids.map((id) => cluster.start(id)))
  await cluster.start('client')

  const oldClient = cluster.process('client')
  const newClient = await cluster.connect()
  await oldClient.ask('work')
  await oldClient.ask('lock', '/held')
  let tickets = await oldClient.ask<number>('ticket')

  for (const id of ids) {
    await writeSamples(newClient, `/before-${id}`, builtInSamples)

    await cluster.stop(id, 'SIGTERM')
    cluster.upgraded.add(id)
    await cluster.start(id)

    // Each release replicates to the other, answers its forwarded calls, and hands over to it.
    for (const leader of ids) {
      await cluster.makeLeader(leader)
      await cluster.checkProgress()

      tickets += 1
      expect(await oldClient.ask('ticket')).toBe(tickets)
    }

    // Member 1 is upgraded first and member 3 last, so each release gets a snapshot from the other.
    await cluster.crashLeader(3)
    await cluster.replaceDisk(1)
    await cluster.crashLeader(1)
    await cluster.replaceDisk(3)

    await oldClient.ask('add', 1)
    await expect.poll(() => oldClient.ask('counts'), patiently).toMatchObject({ completed: id })
  }

  const reader = await cluster.connect()
  for (const id of ids) await checkSamples(reader, `/before-${id}`, builtInSamples, { hasSession: true })

  expect(await oldClient.ask('isLockLost')).toBe(false)
  expect(cluster.output.match(/^.*(COPYCAT_PROTOCOL|COPYCAT_DIVERGED|malformed).*$/gm)).toBeNull()
})
