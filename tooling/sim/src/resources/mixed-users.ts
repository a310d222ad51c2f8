import { DistributedMap, type LocalMap } from '@copycat/resources-collections'
import { DistributedGroup, DistributedLeaderElection, DistributedLock } from '@copycat/resources-coordination'
import { DistributedJobQueue, type Job } from '@copycat/resources-jobs'
import { type Actor, type Calls, deadline } from './calls.ts'
import type { Holders } from './holders.ts'

const limits = { timeout: deadline }

/** The resources that one client keeps open. */
interface Application {
  /** The latest number that each client has written. */
  readonly notes: DistributedMap<string, number>
  readonly localNotes: LocalMap<string, number>
  readonly group: DistributedGroup<number>
  readonly jobs: DistributedJobQueue<number>
  /** How often each job was completed. */
  readonly completions: DistributedMap<number, number>
}

/**
 * Clients that use local copies, locks, elections, groups and jobs together, and stall just as their answers arrive. The results
 * of a client wait for each other and for its copies, so these features can break each other although each one works alone.
 */
export class MixedUsers {
  private readonly calls: Calls
  private readonly holders: Holders
  private readonly applications = new Map<Actor, Application>()
  private lastNumber = 0

  constructor(calls: Calls, holders: Holders) {
    this.calls = calls
    this.holders = holders
  }

  async act(path: string, actor: Actor): Promise<void> {
    const { calls, holders } = this
    const application = this.applications.get(actor) ?? (await calls.attempt('open', actor, () => this.open(actor)))
    const lock = await calls.create(`/lock${path}`, DistributedLock, actor)
    const election = await calls.create(`/election${path}`, DistributedLeaderElection<string>, actor)
    if (application === undefined || lock === undefined || election === undefined) return

    // The calls are made in one turn, so that the other results queue behind the write to a copied map.
    await Promise.all([
      this.writeNote(application, actor),
      holders.holdLock(lock.path, lock, actor),
      holders.lead(election.path, election, actor),
      this.visitGroup(application, actor),
      calls.attempt('add', actor, () => application.jobs.add(++this.lastNumber, limits)),
      this.maybeStall(actor),
    ])
  }

  private async open(actor: Actor): Promise<Application> {
    const { resources, session } = actor
    const [notes, group, jobs, completions] = await Promise.all([
      resources.create('/mixed/notes', DistributedMap<string, number>, limits),
      resources.create('/mixed/group', DistributedGroup<number>, limits),
      resources.create('/mixed/jobs', DistributedJobQueue<number>, limits),
      resources.create('/mixed/completions', DistributedMap<number, number>, limits),
    ])

    const [localNotes, localCompletions] = await Promise.all([notes.local(limits), completions.local(limits)])
    localCompletions.onChange(({ key, value }) => {
      if (value !== 1) this.calls.ports.fail('job-completion', `the job with number ${key} was completed ${value} times`)
    })

    const application = { notes, localNotes, group, jobs, completions }
    await jobs.work((job) => this.complete(job, application, actor), { ...limits, lockDuration: session.timeout })
    this.applications.set(actor, application)
    return application
  }

  private complete(job: Job<number>, { jobs, completions }: Application, { resources }: Actor): Promise<void> {
    return resources.transaction(async (t) => {
      const count = await t.on(completions).get(job.data)
      t.on(completions).set(job.data, (count ?? 0) + 1)
      t.on(jobs).complete(job)
    }, limits)
  }

  private async writeNote({ notes, localNotes }: Application, actor: Actor): Promise<void> {
    const { name, world } = actor
    const { lease } = actor.session
    const number = ++this.lastNumber
    const startedAt = world.monotonic()

    await this.calls.attempt('set', actor, async () => {
      await notes.set(name, number, limits)

      const mustBeShown = lease.isValid() && world.monotonic() - startedAt < deadline
      if (mustBeShown && localNotes.get(name) !== number)
        this.calls.ports.fail('program-order', `${name} has written ${number}, but its copy shows ${localNotes.get(name)}`)
    })
  }

  private async visitGroup({ group }: Application, actor: Actor): Promise<void> {
    const { calls } = this
    const number = ++this.lastNumber
    const membership = await calls.attempt('join', actor, () => group.join(number, limits))
    if (membership === undefined) return

    // Once this lease has ended, the member may be absent until it has joined again.
    const { lease } = actor.session
    const members = await calls.attempt('members', actor, () => group.members(limits))
    const isMissing = members?.every(({ metadata }) => metadata !== number) === true
    if (isMissing && lease.isValid()) calls.ports.fail('group-membership', `${actor.name} has joined, but is not in the group`)

    await calls.attempt('leave', actor, () => membership.leave(limits))
  }

  /** Blocks the client while the answers are on their way, often for longer than its session lasts. */
  private async maybeStall({ world, random }: Actor): Promise<void> {
    if (!random.chance(1, 3)) return

    const { sessionTimeout, faultFreeMillis, faultMillis } = this.calls.options
    const millis = random.between(sessionTimeout / 2, 2 * sessionTimeout)
    await world.sleep(random.logBetween(1, 30))

    const now = world.now()
    if (now >= faultFreeMillis && now + millis < faultMillis) world.block(millis)
  }
}
