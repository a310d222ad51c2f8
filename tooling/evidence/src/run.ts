import { randomInt, randomUUID } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import path from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { CopycatClient, TcpTransport } from '@copycat/all'
import { Calls } from './calls.ts'
import { faults, kill } from './faults.ts'
import { readCalls } from './history.ts'
import { Journal, type Workload } from './journal.ts'
import { ids, Stage } from './stage.ts'

/** What a run does. */
export interface Plan {
  /** The name of the fault of each round. */
  readonly rounds: readonly string[]
  readonly mutant: string | undefined
  /** Folder for the journals of the clients. */
  readonly journals: string
}

/** Milliseconds of calm before and after each fault. */
const calm = 500

/** Milliseconds in which the cluster must have recovered from a fault, and in which the last jobs must be done. */
const patience = 60_000

/**
 * Runs the rounds. Then it kills all members, starts them again, and reads everything that the clients have written.
 * @param log gets a line for each round.
 * @throws (rejects) if a process ends by itself, or the cluster does not recover. The journals have all calls until then.
 */
export async function run({ rounds, mutant, journals }: Plan, log: (line: string) => void): Promise<void> {
  mkdirSync(journals, { recursive: true })
  const stage = await Stage.prepare(journals, mutant)
  const { cluster } = stage

  try {
    await stage.start()
    for (const [at, name] of rounds.entries()) {
      await stage.nextRound()
      if (at % 2 === 1) await takeSnapshots(stage, log)
      await delay(calm)

      const leader = await cluster.leader(patience)
      const follower = anyOf(ids.filter((id) => id !== leader))
      await faults[name]!(stage, { leader, follower, any: anyOf(ids) })
      await cluster.caughtUp(patience)
      await delay(calm)

      const ended = ids.find((id) => !cluster.isRunning(id))
      if (ended !== undefined) throw new Error(`member ${ended} has ended by itself`)

      const report = await cluster.report(await cluster.leader(patience))
      log(`round ${at + 1} of ${rounds.length}: ${name}; then term ${report?.term}, snapshot at entry ${report?.snapshotIndex}`)
    }

    await stage.rest()
    await kill(stage, ids)
    await readEverything(stage, journals)
  } finally {
    await stage.stop()
  }
}

/** A backup makes a member take a snapshot, which a short run would not do by itself. An election may get in its way. */
async function takeSnapshots({ cluster }: Stage, log: (line: string) => void): Promise<void> {
  const backUp = (id: number): Promise<unknown> => cluster.backup(id, path.join(cluster.directory, `backup-${randomUUID()}`))
  await Promise.all(ids.map((id) => backUp(id).catch((error: Error) => log(error.message))))
}

async function readEverything({ cluster, origin }: Stage, journals: string): Promise<void> {
  const earlier = readCalls(journals)
  await using client = await CopycatClient.open({ members: cluster.addresses, transport: new TcpTransport() })
  const calls = await Calls.open(client, new Journal(path.join(journals, 'last-reads.jsonl'), origin))
  for (const end = performance.now() + patience; (await calls.openJobs()) > 0; await delay(100))
    if (performance.now() > end) throw new Error(`some jobs are not done after ${patience} ms`)

  const readAll = async (workload: Workload, read: (key: string) => Promise<unknown>): Promise<void> => {
    for (const key of new Set(earlier.filter((call) => call.workload === workload).map(({ input }) => input.Key)))
      if ((await read(key)) === undefined) throw new Error(`the last read of ${key} has failed`)
  }

  await readAll('map', (key) => calls.get(key))
  await readAll('transactions', (bank) => calls.audit(bank))
  await readAll('jobs', (job) => calls.effects(job))
}

function anyOf(members: readonly number[]): number {
  return members[randomInt(members.length)]!
}
