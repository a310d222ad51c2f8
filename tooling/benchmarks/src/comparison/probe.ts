/** Takes one figure after the other of a contender. */
export interface Probe {
  /** Whether this Redis client pipelines its commands. Undefined if there was no choice to make. */
  readonly isPipelined?: boolean
  take(): Promise<number>
  close?(): Promise<void>
}

/** Opens a probe for a rate. Only the clients of Redis use the argument. */
export type OpenProbe = (enableAutoPipelining: boolean) => Promise<Probe>

/**
 * Tries the workload with and without `enableAutoPipelining`, and keeps the faster setting. Neither always wins: pipelining saves
 * system calls, but `ioredis` then has only one pipeline in flight, so client and server no longer work at the same time.
 */
export async function withFasterPipelining(open: OpenProbe): Promise<Probe> {
  const rateOf = async (isPipelined: boolean): Promise<number> => {
    const probe = await open(isPipelined)
    const rate = await probe.take()
    await probe.close?.()
    return rate
  }

  const plain = await rateOf(false)
  const isPipelined = (await rateOf(true)) >= plain
  return { ...(await open(isPipelined)), isPipelined }
}
