import { setImmediate as nextTurn } from 'node:timers/promises'

/** What some calls have cost, in milliseconds of CPU time. */
export interface Cost {
  /** For one call, in all threads and processes. */
  readonly cpu: number
  /** The most that the main thread used without running a timer. Unlike wall-clock time, it doesn't grow on a busy machine. */
  readonly stall: number
}

const maxCallsPerRound = 60
const roundMillis = 15
const tickMillis = 2

function millisOf({ user, system }: NodeJS.CpuUsage): number {
  return (user + system) / 1_000
}

/**
 * Makes calls one after the other, until it has used up the time of a round.
 * @param serverCpu reads the CPU time of a server in another process.
 */
export async function measureRound(
  call: () => unknown,
  { maxCalls = maxCallsPerRound, serverCpu }: { maxCalls?: number | undefined; serverCpu?: () => Promise<number> } = {},
): Promise<Cost> {
  const serverBefore = (await serverCpu?.()) ?? 0
  await nextTurn()

  let stall = 0
  let lastTick = millisOf(process.threadCpuUsage())
  const tick = (): void => {
    const now = millisOf(process.threadCpuUsage())
    stall = Math.max(stall, now - lastTick)
    lastTick = now
  }
  // eslint-disable-next-line @typescript-eslint/no-unused-vars -- only disposed
  using _ticks = setInterval(tick, tickMillis)

  const start = process.cpuUsage()
  const end = lastTick + roundMillis
  const earliestEnd = performance.now() + roundMillis
  const hasTime = (): boolean => performance.now() < earliestEnd || millisOf(process.threadCpuUsage()) < end

  let calls = 0
  do {
    await call()
    calls += 1
  } while (calls < maxCalls && hasTime())

  const own = millisOf(process.cpuUsage(start))
  tick()

  const server = ((await serverCpu?.()) ?? 0) - serverBefore
  return { cpu: (own + server) / calls, stall }
}

/** The best round has had the least interference. A stall must occur in two rounds, which rules out one garbage collection. */
export function summarize(rounds: readonly Cost[]): Cost {
  const stalls = rounds.map(({ stall }) => stall).sort((a, b) => b - a)
  return { cpu: Math.min(...rounds.map(({ cpu }) => cpu)), stall: stalls[1] ?? stalls[0]! }
}
