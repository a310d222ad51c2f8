import { setTimeout } from 'node:timers/promises'
import type { Copycat } from '@copycat/core'
import { DistributedLeaderElection, DistributedLock } from '@copycat/resources-coordination'

export async function runAsLeader(
  copycat: Copycat,
  job: (token: number, signal: AbortSignal) => Promise<void>,
  stop: AbortSignal,
): Promise<void> {
  const election = await copycat.create('/cron/leader', DistributedLeaderElection)
  const lock = await copycat.create('/cron/lock', DistributedLock)
  while (!stop.aborted && copycat.isOpen) {
    try {
      await using leadership = await election.campaign({ signal: stop })
      while (!leadership.signal.aborted && !stop.aborted) {
        await using handle = await lock.lock({ signal: leadership.signal })
        // The job should send the token with every write, and check the signal before doing anything irreversible.
        await job(handle.token, handle.signal)
      }
    } catch (error) {
      // After any failure, including a lost lock, wait a second before campaigning again.
      if (stop.aborted || !copycat.isOpen) return
      console.warn(error)
      await setTimeout(1_000)
    }
  }
}
