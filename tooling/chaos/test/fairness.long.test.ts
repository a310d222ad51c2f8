import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { TcpTransport } from '@copycat/transport-tcp'
import { silentLogger } from '@copycat/utils'
import { expect, it, onTestFinished } from 'vitest'
import type { MalformedOperationsOptions, MalformedOperationsReport } from '../src/hostile-client-process.ts'
import { ProcessCluster } from '../src/process-cluster.ts'
import { startProgram } from '../src/program.ts'

/** Milliseconds for which each hostile client does its worst. */
const duration = 1_000 * Number(process.env['FAIRNESS_SECONDS'] ?? 60)

const hostile = ['reader', 'writer', 'custom'] as const
const secretOf = (name: string): string => `the secret of the client ${name}`
const median = (values: readonly number[]): number => [...values].sort((a, b) => a - b)[values.length >>> 1] ?? Infinity

async function start(): Promise<{ cluster: ProcessCluster; client: CopycatClient }> {
  const clients = Object.fromEntries(['honest', ...hostile].map((name) => [name, [secretOf(name)]]))
  const cluster = await ProcessCluster.start({
    secrets: { members: ['the secret of all members'], clients },
    permissions: [
      { client: 'honest', access: ['read', 'write', 'create'] },
      { client: 'reader', path: '/reader', access: ['read'] },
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
  'a hostile %s leaves another client its pace, its lock and its events',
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

    const attacks: { title: string; calls: number; writes: number; pace: number; slowest: number }[] = []
    program.process.on('message', ({ title, calls }: MalformedOperationsReport) => {
      const millis = state.millis.splice(0)
      const slowest = Math.round(millis.reduce((a, b) => Math.max(a, b), 0))
      if (calls !== undefined) attacks.push({ title, calls, writes: millis.length, pace: usual / median(millis), slowest })
    })

    await writeWhile(() => program.process.connected)
    console.table(attacks)

    expect(attacks, program.stderr()).toHaveLength(5)
    expect(attacks.filter(({ calls, pace }) => calls === 0 || pace < 0.1)).toEqual([])
    expect(hold.signal.aborted).toBe(false)
    expect(state.lost).toBe(0)
    expect(state.isGap || state.heard === state.written).toBe(true)
    expect(cluster.members.filter(({ id }) => !cluster.isRunning(id))).toEqual([])

    const restartAfter = await restart(cluster)
    console.log(
      `${name}: a write usually takes ${usual.toFixed(2)} ms; a restart took ${restartBefore} ms, and then ${restartAfter} ms`,
    )

    // A member applies up to half a second of its log again, with cold code, however long the attack was.
    expect(restartAfter).toBeLessThan(restartBefore + 3_000)
  },
)
