import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePorts } from '@copycat-tooling/vitest-config/free-ports'
import { expect, it } from 'vitest'
import type { Program } from './processes.ts'
import { type Project, useProjects } from './project.ts'

type Env = Readonly<Record<string, string>>

const newProject = useProjects()
const patiently = { timeout: 90_000, interval: 25 }

/** Machines with an address each. Every process that has opened writes all the time, and prints what was acknowledged. */
class Site {
  /** The cluster id of every process that has opened. */
  readonly clusterIds = new Set<string>()
  private readonly project: Project
  private readonly ports: readonly number[]
  private readonly all: Program[] = []
  private readonly running = new Map<number, Program>()

  constructor(project: Project, ports: readonly number[]) {
    this.project = project
    this.ports = ports
  }

  get output(): string {
    return this.all.map(({ stdout, stderr }) => stdout + stderr).join('')
  }

  box(box: number): Program {
    return this.running.get(box)!
  }

  fileOf(box: number): { memberId: number; clusterId?: string; secrets: string[] } | undefined {
    try {
      return JSON.parse(readFileSync(join(this.project.folder, `data-${box}/member.json`), 'utf8')) as never
    } catch {
      return undefined
    }
  }

  spawn(box: number, env: Env = {}, options: object = {}): Program {
    const place = { NODE_ENV: 'production', COPYCAT_ADDRESS: `127.0.0.1:${this.ports[box - 1]}`, COPYCAT_DATA_DIR: `data-${box}` }
    const program = this.project.start({ ...place, ...env }, options)
    this.all.push(program)
    this.running.set(box, program)
    return program
  }

  async start(box: number, env: Env = {}, options: object = {}): Promise<void> {
    const program = this.spawn(box, env, options)
    await program.prints(/^ready$/m)
    this.clusterIds.add(await program.ask('clusterId'))
    await program.ask('startWriting')
    await this.writes(box)
  }

  async restart(box: number, signal: NodeJS.Signals, env: Env = {}): Promise<void> {
    await this.box(box).kill(signal)
    await this.start(box, env)
  }

  /** Waits until more of this machine's writes have been acknowledged. */
  async writes(box: number): Promise<void> {
    const count = (): number => this.box(box).stdout.split('wrote').length
    await expect.poll(count, patiently).toBeGreaterThan(count() + 5)
  }

  /** Starts to join, and is killed as soon as it has its id. @returns with the machine still down. */
  async crashWhileJoining(box: number, token: string): Promise<void> {
    const program = this.spawn(box, { COPYCAT_JOIN: token })

    await expect.poll(() => this.fileOf(box)?.clusterId, { ...patiently, interval: 2 }).toBeDefined()
    await program.kill('SIGKILL')
  }

  /** Kills the leader, as this machine knows it, and starts it again. Member ids and machine numbers are the same here. */
  async killLeader(asked: number): Promise<void> {
    let leader: number | undefined

    await expect.poll(async () => (leader = await this.box(asked).ask('leader')), patiently).toBeTypeOf('number')
    await this.restart(leader!, 'SIGKILL')
  }

  async hasVoters(asked: number, ids: readonly number[]): Promise<void> {
    await expect.poll(() => this.box(asked).ask('voters'), patiently).toEqual(ids)
  }

  /** The acknowledged writes that this machine does not have. */
  missingAt(box: number): Promise<string[]> {
    const keys = this.all.flatMap(({ stdout }) => Array.from(stdout.matchAll(/^wrote (\S+)\n/gm), ([, key]) => key))

    expect(keys.length).toBeGreaterThan(10)
    return this.box(box).ask('missing', keys)
  }
}

it(
  'a cluster under load grows by token, replaces its founder, rotates its secret and shrinks',
  { timeout: 600_000 },
  async () => {
    const project = newProject()
    const site = new Site(project, await freePorts(3))
    await site.start(1, {}, { bootstrap: 'single' })
    await site.killLeader(1)
    const token = await site.box(1).ask<string>('token')

    // Two machines. The leader dies between the two attempts of the second.
    await site.crashWhileJoining(2, token)
    await site.killLeader(1)
    await site.start(2, { COPYCAT_JOIN: token })
    await site.killLeader(2)

    await site.box(2).kill('SIGKILL')
    await site.writes(1)
    await site.restart(1, 'SIGTERM')
    await site.start(2)
    await site.hasVoters(2, [1])

    // Three. This time the leader dies while the new machine is catching up.
    await site.crashWhileJoining(3, token)
    const joining = site.start(3, { COPYCAT_JOIN: token })
    await site.killLeader(2)
    await joining
    await site.hasVoters(3, [1, 2, 3])
    await site.killLeader(3)

    // The founder loses its disk. It starts no second cluster, and replaces itself with the old token.
    await site.box(1).kill('SIGKILL')
    project.loseDisk(1)
    await site.spawn(1).prints(/`copycat init` has not been run/)
    await site.box(1).kill('SIGKILL')

    await site.writes(2)
    await site.crashWhileJoining(1, token)
    await site.start(1, { COPYCAT_JOIN: token })
    await site.hasVoters(1, [1, 2, 3])
    await site.killLeader(1)
    expect([1, 2, 3].map((box) => site.fileOf(box)!.memberId)).toEqual([1, 2, 3])

    const oldSecret = site.fileOf(1)!.secrets[0]!
    const newSecret = 'the new secret of these processes'
    for (const COPYCAT_SECRET of [`${oldSecret},${newSecret}`, `${newSecret},${oldSecret}`, newSecret])
      for (const box of [1, 2, 3]) await site.restart(box, 'SIGTERM', { COPYCAT_SECRET })
    await site.killLeader(2)
    expect([1, 2, 3].map((box) => site.fileOf(box)!.secrets)).toEqual([[newSecret], [newSecret], [newSecret]])

    for (const id of [3, 2]) await site.box(1).ask('remove', id)
    await site.killLeader(1)
    await site.hasVoters(1, [1])
    await site.box(2).kill('SIGKILL')
    project.loseDisk(2)
    await site.spawn(2, { COPYCAT_JOIN: token }).prints(/COPYCAT_TRANSPORT_AUTHENTICATION/)

    expect(await site.missingAt(1)).toEqual([])
    expect(site.clusterIds.size).toBe(1)
    for (const secret of [token, oldSecret, newSecret]) expect(site.output).not.toContain(secret)
  },
)

it('a member in a worker thread removes a lost voter by force while it is still opening', { timeout: 120_000 }, async () => {
  const site = new Site(newProject(), await freePorts(2))

  await site.start(1, {}, { bootstrap: 'single' })
  await site.start(2, { COPYCAT_JOIN: await site.box(1).ask<string>('token') })
  await site.box(1).ask('promote', 2)
  await Promise.all([1, 2].map((box) => site.box(box).kill('SIGKILL')))

  const survivor = site.spawn(1, {}, { thread: 'worker', waitForCluster: false })
  await survivor.prints(/^ready$/m)
  await survivor.ask('remove', 2, { force: true })

  expect(await site.missingAt(1)).toEqual([])
  await expect.poll(() => site.fileOf(1), patiently).toMatchObject({ members: [{ id: 1 }] })
})
