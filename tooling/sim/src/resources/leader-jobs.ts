import { DistributedLeaderElection } from '@copycat/resources-coordination'
import { type Actor, type Calls, deadline } from './calls.ts'

/** Longest time in milliseconds for which a job continues after its signal has fired. */
const cleanupMillis = 2_000

/** Clients that do a job as long as they lead, and clients that listen to changes of the leader. */
export class LeaderJobs {
  private readonly calls: Calls
  /** The latest epoch in which a job has started, by path. */
  private readonly epochs = new Map<string, number>()

  constructor(calls: Calls) {
    this.calls = calls
  }

  async work(path: string, actor: Actor): Promise<void> {
    const election = await this.calls.create(path, DistributedLeaderElection<string>, actor)
    if (election === undefined) return

    const { random, world } = actor
    if (random.chance(1, 3)) {
      await this.listen(path, election, actor)
      return
    }

    let isBusy = false
    const job = async (epoch: number, signal: AbortSignal): Promise<void> => {
      if (isBusy)
        this.calls.ports.fail(
          'one-leader-per-epoch',
          `${actor.name} starts the job of ${path} in epoch ${epoch} while its last one runs`,
        )
      isBusy = true
      const { lease } = election['~context']
      this.start(path, epoch, actor)
      while (!signal.aborted && world.mayStart) await world.sleep(50)
      await world.sleep(random.integer(cleanupMillis))
      isBusy = false

      if (lease.isValid() && this.epochs.get(path) !== epoch)
        this.calls.ports.fail(
          'one-leader-per-epoch',
          `the next job of ${path} has begun before ${actor.name} ended epoch ${epoch}`,
        )
    }

    const candidacy = await this.calls.attempt('onElection', actor, () => election.onElection(job, { data: actor.name }))
    for (let terms = random.integer(4); terms > 0 && world.mayStart; terms--) {
      await this.calls.rest(actor, random.integer(3_000))
      // It fails if another candidate leads.
      await election.resign().catch(() => undefined)
    }

    candidacy?.close()
  }

  private start(path: string, epoch: number, { name }: Actor): void {
    const latest = this.epochs.get(path) ?? 0
    if (epoch <= latest)
      this.calls.ports.fail(
        'one-leader-per-epoch',
        `${name} starts the job of ${path} in epoch ${epoch} after the one of epoch ${latest}`,
      )
    this.epochs.set(path, epoch)
  }

  /** Each change tells a leader with a higher epoch than the one before, or that nobody leads. */
  private async listen(path: string, election: DistributedLeaderElection<string>, actor: Actor): Promise<void> {
    let latest = 0
    const listener = await this.calls.attempt('onChange', actor, () =>
      election.onChange(
        (leader) => {
          if (leader === undefined) return
          if (leader.epoch <= latest)
            this.calls.ports.fail(
              'one-leader-per-epoch',
              `${actor.name} hears of epoch ${leader.epoch} of ${path} after epoch ${latest}`,
            )
          latest = leader.epoch
        },
        { timeout: deadline },
      ),
    )

    await this.calls.rest(actor, actor.random.integer(6_000))
    listener?.close()
  }
}
