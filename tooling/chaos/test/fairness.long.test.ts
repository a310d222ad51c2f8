import { readdirSync, statSync } from 'node:fs'
import path from 'node:path'
import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { TcpTransport } from '@copycat/transport-tcp'
import { silentLogger } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import type { MalformedOperationsOptions, MalformedOperationsReport } from '../src/hostile-client-process.ts'
import { Notebook, Write } from '../src/notebook.ts'
import { ProcessCluster } from '../src/process-cluster.ts'
import { startProgram } from '../src/program.ts'

/** Milliseconds for which each hostile client does its worst. */
const duration = 1_000 * Number(process.env['FAIRNESS_SECONDS'] ?? 60)

/**
 * How many times faster than the hostile calls a write must be during each flood of reads. The usual time of a write is no
 * yardstick here, because a batch of reads may run for 20 ms however fast the machine is. Only the flood from many sessions
 * needs the fair scheduler to meet its bound. Writes and subscriptions have none, since later writes wait behind them.
 */
const minLeads: Record<string, number> = {
  'reads pages': 2,
  'reads pages on followers': 2,
  'reads huge pages': 2,
  'queries from many sessions': 8,
}

/** A start also loads the snapshot, and replays with cold code, so it takes a multiple of what the snapshotter has measured. */
const coldStartFactor = 6

const hostile = ['reader', 'writer', 'custom'] as const
const secretOf = (name: string): string => `the secret of the client ${name}`
const median = (values: readonly number[]): number => [...values].sort((a, b) => a - b)[values.length >>> 1] ?? Infinity
const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0)

/** The mean duration of the write that is under way at a random moment, so that many fast writes can't hide a few stalls. */
const typicalWait = (millis: readonly number[]): number => sum(millis.map((each) => each * each)) / sum(millis)

/** How the honest client fared during one attack. */
interface Outcome {
  readonly title: string
  readonly calls: number
  readonly writes: number
  /** The usual time of a write, divided by its median time during the attack. */
  readonly pace: number
  /** The mean time of a hostile call, divided by the {@link typicalWait} of the writes. */
  readonly lead: number
  readonly slowest: number
  readonly isHeld: boolean
}

async function start(): Promise<{ cluster: ProcessCluster; client: CopycatClient }> {
  const clients = Object.fromEntries(['honest', ...hostile].map((name) => [name, [secretOf(name)]]))
  const cluster = await ProcessCluster.start({
    secrets: { members: ['the secret of all members'], clients },
    permissions: [
      { client: 'honest', access: ['read', 'write', 'create'] },
      { client: 'reader', path: '/reader', access: ['read'] },
      { client: 'reader', path: '/notes', access: ['read'] },
      { client: 'writer', path: '/writer', access: ['read', 'write', 'create'] },
      { client: 'custom', path: '/custom', access: ['read', 'write', 'create'] },
    ],
  })
  onTestFinished(() => cluster.stop())

  const transport = new TcpTransport({ secrets: { clients: { honest: [secretOf('honest')] } }, logger: silentLogger })
  const client = await CopycatClient.open({ members: cluster.members, transport, logger: silentLogger })
  onTestFinished(() => client.close())

  const large = await client.create('/reader', DistributedMap)
  for (let from = 0; from < 100_000; from += 5_000) await large.setAll(Array.from({ length: 5_000 }, (_, at) => [from + at, 'v']))

  const notebook = await client.create('/notes', Notebook)
  await Promise.all(Array.from({ length: 5_000 }, (_, page) => notebook.send(new Write(page, 'note'))))
  return { cluster, client }
}

/** Kills and starts all members. @returns the milliseconds of processor time that the slowest one needs to catch up. */
async function restart(cluster: ProcessCluster): Promise<number> {
  await Promise.all(cluster.members.map(({ id }) => cluster.kill(id)))
  await Promise.all(cluster.members.map(({ id }) => cluster.startMember(id)))
  await cluster.caughtUp()
  const reports = await Promise.all(cluster.members.map(({ id }) => cluster.report(id)))
  return Math.round(Math.max(...reports.map((report) => report!.cpuMicros)) / 1_000)
}

/** The milliseconds of replay after which a snapshot is due: 500, or one for each 10,000 bytes of the previous snapshot. */
function allowedReplayMillis(cluster: ProcessCluster): number {
  const sizes = cluster.members.flatMap(({ id }) => {
    const folder = path.join(cluster.directoryOf(id), 'snapshots')
    const snapshots = readdirSync(folder).filter((name) => name.endsWith('.snap'))
    return snapshots.map((name) => statSync(path.join(folder, name), { throwIfNoEntry: false })?.size ?? 0)
  })

  return Math.max(500, ...sizes.map((size) => Math.round(size / 10_000)))
}

/** An honest client that writes one number after the other, and listens to them. */
async function honestWriter(client: CopycatClient) {
  const map = await client.create('/honest', DistributedMap<string, number>)
  const state = { written: 0, heard: 0, isGap: false, lost: 0, millis: [] as number[] }
  await map.onChange(
    ({ value }) => {
      if (!state.isGap && value !== state.heard + 1) state.lost += 1
      Object.assign(state, { heard: value, isGap: false })
    },
    { onGap: () => void (state.isGap = true) },
  )

  const writeWhile = async (goesOn: () => boolean): Promise<void> => {
    while (goesOn()) {
      const before = performance.now()
      await map.set('number', ++state.written)
      state.millis.push(performance.now() - before)
    }
  }

  return { state, writeWhile }
}

it.each(hostile)(
  'a hostile %s leaves another client its lock and its events, and lets its writes overtake reads',
  { timeout: duration + 300_000 },
  async (name) => {
    const { cluster, client } = await start()
    const restartBefore = await restart(cluster)
    const { state, writeWhile } = await honestWriter(client)
    const lock = await client.create('/lock', DistributedLock)
    const hold = await lock.lock()

    await writeWhile(() => state.written < 2_000)
    const usual = median(state.millis.slice(1_000))

    const configuration: MalformedOperationsOptions = { name, secret: secretOf(name), members: cluster.members, duration }
    const program = startProgram(new URL('../src/hostile-client-process.ts', import.meta.url), configuration)
    onTestFinished(() => void program.process.kill('SIGKILL'))

    const attacks: Outcome[] = []
    program.process.on('message', ({ title, calls, callMillis = 0 }: MalformedOperationsReport) => {
      const millis = state.millis.splice(0)
      if (calls === undefined) return

      const pace = usual / median(millis)
      const lead = millis.length === 0 ? 0 : callMillis / typicalWait(millis)
      const slowest = Math.round(millis.reduce((a, b) => Math.max(a, b), 0))
      attacks.push({ title, calls, writes: millis.length, pace, lead, slowest, isHeld: !hold.signal.aborted })
    })

    await writeWhile(() => program.process.connected)
    console.table(attacks)

    expect(attacks, program.stderr()).toHaveLength(name === 'reader' ? 6 : 5)
    expect.soft(attacks.filter(({ calls }) => calls === 0)).toEqual([])
    expect.soft(attacks.filter(({ title, lead }) => lead < (minLeads[title] ?? 0))).toEqual([])
    expect.soft(attacks.filter(({ title, pace }) => title === 'floods with slow queries' && pace < 0.1)).toEqual([])
    expect.soft(hold.signal.aborted).toBe(false)
    expect(state.lost).toBe(0)
    expect(state.isGap || state.heard === state.written).toBe(true)
    expect(cluster.members.filter(({ id }) => !cluster.isRunning(id))).toEqual([])

    const maxRestart = restartBefore + coldStartFactor * allowedReplayMillis(cluster)
    const restartAfter = await restart(cluster)
    console.log(`${name}: a write usually takes ${usual.toFixed(2)} ms`)
    console.log(`a restart took ${restartBefore} ms, and then ${restartAfter} of at most ${maxRestart} ms`)

    expect(restartAfter).toBeLessThan(maxRestart)
  },
)
