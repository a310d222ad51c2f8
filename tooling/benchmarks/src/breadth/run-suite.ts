import { freePorts } from '@copycat-tooling/chaos'
import type { Redis } from 'ioredis'
import { type Cost, measureRound, summarize } from './meter.ts'
import type { Product } from './product.ts'
import { type Measurement, severityOf, sizeFactor } from './report.ts'
import { resourceTypes } from './suites/framework.ts'
import type { Items, Rows, Suite } from './suite.ts'

export interface Run {
  readonly product: Product
  readonly redis: Redis | undefined
  /** The number of items of a large subject. */
  readonly size: number
  readonly isChosen: (row: string) => boolean
  readonly onMeasured: (measurement: Measurement) => void
  readonly onFailed: (row: string, error: unknown) => void
}

const rounds = 5

/** A row that is above a limit gets more rounds, because the compiler's threads may have been at work during the first ones. */
const maxRounds = 15

/** A row makes no further rounds once a single call has taken this many milliseconds. */
const slowCallMillis = 150

const roundTimeout = 30_000
const timeout = 120_000
const logger = { warn(): void {}, error(): void {} }

type Call = Rows<unknown, unknown>[string][0]

/** Something filled, whose calls can be measured. */
class Subject {
  private readonly it: unknown
  private readonly size: number
  private readonly serverCpu: (() => Promise<number>) | undefined
  private sparesUsed = 0
  private calls = 0

  constructor(it: unknown, size: number, serverCpu?: () => Promise<number>) {
    this.it = it
    this.size = size
    this.serverCpu = serverCpu
  }

  measure(call: Call, maxCalls?: number): Promise<Cost> {
    const { serverCpu } = this
    return inTime(measureRound(() => call(this.it, this.nextItems()), { maxCalls, ...(serverCpu && { serverCpu }) }))
  }

  private nextItems(): Items {
    const half = Math.floor(this.size / 2)
    const takeSpare = (): number => this.sparesUsed++ % half
    let spare: number | undefined
    this.calls += 1

    return {
      any: half + ((this.calls * 7_919) % half),
      fresh: this.size + this.calls,
      get spare() {
        return (spare ??= takeSpare())
      },
    }
  }
}

/** A call that never ends must not stop the other rows. */
async function inTime<T>(work: Promise<T>): Promise<T> {
  const { promise: late, reject } = Promise.withResolvers<never>()
  // eslint-disable-next-line @typescript-eslint/no-unused-vars -- only disposed
  using _timer = setTimeout(() => reject(new Error(`no result within ${roundTimeout} ms`)), roundTimeout)
  return await Promise.race([work, late])
}

/** Measures the chosen rows of a suite. */
export async function runSuite(suite: Suite, run: Run): Promise<void> {
  const chosen = (rows: Rows<unknown, unknown> = {}, isScan: boolean): Row[] =>
    Object.entries(rows)
      .map(([name, [call, peerCall]]) => ({ name: `${suite.name}: ${name}`, call, peerCall, isScan }))
      .filter(({ name }) => run.isChosen(name))

  await runRows(suite, [...chosen(suite.calls, false), ...chosen(suite.scans, true)], run, false)
  for (const row of chosen(suite.endings, true)) await runRows(suite, [row], run, true)
}

interface Row {
  readonly name: string
  readonly call: Call
  readonly peerCall: Call | undefined
  readonly isScan: boolean
}

async function runRows(suite: Suite, rows: readonly Row[], run: Run, isEnding: boolean): Promise<void> {
  if (rows.length === 0) return

  await using cleanup = new AsyncDisposableStack()
  const size = Math.round(run.size * (suite.scale ?? 1))
  let subjects: { small: Subject; large: Subject; peer: Subject | undefined }
  try {
    subjects = {
      small: await openSubject(suite, run, size / sizeFactor, cleanup),
      large: await openSubject(suite, run, size, cleanup),
      peer: rows.some(({ peerCall }) => peerCall !== undefined) ? await openPeer(suite, run, size, cleanup) : undefined,
    }
  } catch (error) {
    return rows.forEach(({ name }) => run.onFailed(name, error))
  }

  // The garbage of filling is not the cost of a call.
  globalThis.gc?.()

  for (const { name, call, peerCall, isScan } of rows) {
    const costs = { small: [] as Cost[], large: [] as Cost[], peer: [] as Cost[] }
    const maxCalls = isEnding ? 1 : undefined

    const measurement = (): Measurement => {
      const peer = costs.peer.length === 0 ? undefined : summarize(costs.peer)
      return { name, size, isScan, small: summarize(costs.small), large: summarize(costs.large), peer }
    }
    const neededRounds = (): number => {
      if (isEnding) return 1
      if (costs.large.at(-1)!.cpu >= slowCallMillis) return 2
      return severityOf(measurement()) > 1 ? maxRounds : rounds
    }

    try {
      // The subjects take turns, so that a change in the speed of the machine hits them all.
      do {
        costs.small.push(await subjects.small.measure(call, maxCalls))
        costs.large.push(await subjects.large.measure(call, maxCalls))
        if (peerCall !== undefined && subjects.peer !== undefined)
          costs.peer.push(await subjects.peer.measure(peerCall, maxCalls))
      } while (costs.large.length < neededRounds())

      run.onMeasured(measurement())
    } catch (error) {
      run.onFailed(name, error)
    }
  }
}

/** Starts a member that keeps its log in memory, and a client that reaches it over TCP, both in this process. */
async function openSubject(suite: Suite, { product }: Run, size: number, cleanup: AsyncDisposableStack): Promise<Subject> {
  const port = (await freePorts(1))[0]!
  const members = [{ id: 1, host: '127.0.0.1', port }]
  const replica = await product.CopycatReplica.open({
    memberId: 1,
    members,
    bootstrap: 'single',
    resources: resourceTypes(product),
    transport: new product.TcpTransport({ logger }),
    storage: new product.Storage({ level: 'MEMORY' }),
    sessionTimeout: timeout,
    logger,
  })
  cleanup.use(replica)

  const transport = new product.TcpTransport({ logger })
  const copycat = await product.CopycatClient.open({ members, transport, sessionTimeout: timeout, callTimeout: timeout, logger })
  cleanup.defer(() => copycat.close())

  const path = '/it'
  const it = await suite.fill({ product, copycat, port, size, path, cleanup, create: (type) => copycat.create(path, type) })
  return new Subject(it, size)
}

async function openPeer(suite: Suite, { redis }: Run, size: number, cleanup: AsyncDisposableStack): Promise<Subject | undefined> {
  if (redis === undefined) return undefined

  const serverCpu = async (): Promise<number> => {
    const seconds = (await redis.info('cpu')).matchAll(/^used_cpu_(?:sys|user):([\d.]+)/gm)
    return 1_000 * seconds.reduce((sum, [, each]) => sum + Number(each), 0)
  }

  await redis.flushall()
  return new Subject(await suite.fillPeer!({ redis, size, path: 'it', cleanup }), size, serverCpu)
}
