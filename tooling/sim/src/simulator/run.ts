import type { RaftEvent } from '@copycat/raft/test/white-box'
import {
  Scheduler,
  SeededRandom,
  SimContext,
  SimDisk,
  SimNetwork,
  SimProcess,
  FaultAtlas,
  onUnhandled,
  forbidAmbientCalls,
  wholeSnapshots,
} from '../env/index.ts'
import type { Transport } from '@copycat/transport'
import type { Context, Logger } from '@copycat/utils'
import { raftChannel } from '@copycat/utils/internal'
import { ClusterChecks } from './checks/cluster-checks.ts'
import { highestCommit, notConverged } from './checks/convergence.ts'
import { Replay } from './checks/replay.ts'
import { checkSpace } from './checks/space.ts'
import { Violation } from './checks/violation.ts'
import { Witness } from './checks/witness.ts'
import { startOperator } from './cluster/operator.ts'
import { SimClient } from './cluster/sim-client.ts'
import { dataDirectory, hostOf, serverPort, SimServer } from './cluster/sim-server.ts'
import { Supervisor } from './cluster/supervisor.ts'
import type { PlannedFault } from './faults/fault-classes.ts'
import { Healing } from './faults/healing.ts'
import { Nemesis } from './faults/nemesis.ts'
import { type ApplianceWorld, runClone, slowDownAllDisks } from './faults/appliance.ts'
import { OldCopy } from './faults/old-copy.ts'
import { chooseBackup, handOut, type Restore } from './faults/restores.ts'
import type { RunOptions } from './faults/run-options.ts'
import { breakReads, runOutOfDescriptors } from './faults/sick-members.ts'
import type { Invariant } from './invariants.ts'
import { MarkedPlaces } from './marked-places.ts'
import { chartLine } from './report/chart-line.ts'
import { errorText } from './error-text.ts'
import { RecentLines } from './report/recent-lines.ts'
import { serverState } from './report/server-state.ts'
import type { RunHooks, RunResult } from './run-result.ts'
import type { CheckedMachine } from './workload/store-machine.ts'
import type { Workload } from './workload/workload.ts'

/** Operations must succeed if they start at least this many milliseconds after everything was healed. */
const graceMillis = 8_000

/** Servers without their volumes run for this many milliseconds, which is enough for a bootstrap and an election. */
const emptyStartMillis = 5_000

/** A client gets this many milliseconds to open a session with the healed cluster. */
const witnessOpenMillis = 1_000

/** Clients stop this many milliseconds before the end of the run. */
const settleMillis = 7_000

/**
 * After an overload, clients must reach this fraction of their usual rate again. The usual rate is measured from `warmUpMillis`
 * on.
 */
const warmUpMillis = 4_000
const leastGoodput = 0.9

/** One simulated cluster, from its start through the faults and the healing to the final checks. */
export class Run {
  /** Set if a `restore` fault has ended this cluster: the backup from which the next cluster starts. */
  restore: Restore | undefined
  private readonly options: RunOptions
  private readonly hooks: RunHooks
  private readonly plan: readonly PlannedFault[]
  private readonly random: SeededRandom
  private readonly scheduler: Scheduler
  private readonly network: SimNetwork
  private readonly atlas: FaultAtlas
  private readonly servers: readonly SimServer[]
  private readonly clients: readonly SimClient[]
  private readonly checks: ClusterChecks
  private readonly nemesis: Nemesis
  private readonly healing: Healing
  private readonly workload: Workload
  private readonly lines = new RecentLines(400)
  private readonly places: MarkedPlaces
  private readonly supervisor: Supervisor
  private violation: Violation | undefined
  private mustSucceedFrom = Infinity
  /** The highest term at the time from which the cluster must be stable. A higher term later means an unnecessary election. */
  private settledTerm = Infinity
  private mayStart = true
  /** True once the cluster's disks are gone, so that what the servers do is no longer part of its history. */
  private isClusterLost = false
  /** How many operators run `copycat init` at about the same time. With none, the servers have the option `bootstrap`. */
  private readonly operators: number

  /** @param origin set if this cluster is restored from a backup of an earlier one. */
  constructor(options: RunOptions, hooks: RunHooks, plan: readonly PlannedFault[], origin?: Restore) {
    this.options = options
    this.hooks = hooks
    this.plan = plan

    const { seed } = options
    this.random = SeededRandom.of(seed, 'run')
    this.operators = SeededRandom.of(seed, 'operators').pick([0, 0, 1, 2])
    this.places = new MarkedPlaces(seed, options.always, () =>
      this.nemesis.counts.set('buggify', (this.nemesis.counts.get('buggify') ?? 0) + 1),
    )
    this.scheduler = new Scheduler()
    this.scheduler.now = (origin?.at ?? 0) * 1_000

    // After a corrupted frame length, the receiver waits for bytes that never come. It must time out before the liveness checks
    // begin.
    this.network = new SimNetwork(this.scheduler, SeededRandom.of(seed, 'network'), { frameTimeout: 5_000 })
    this.atlas = new FaultAtlas(options.servers)
    this.supervisor = new Supervisor(this.scheduler, this.random, this.atlas, {
      mayStart: () => this.mayStart,
      hasNewLibrary: () => this.servers.some(({ hadNewLibrary }) => hadNewLibrary),
      isOver: () => this.violation !== undefined,
      fail: (invariant, text) => this.fail(invariant, text),
      note: (line) => this.lines.add(this.scheduler.now / 1_000, line),
      // A leader that stops over a corrupt disk causes one legitimate election, so allow one more term.
      leaderFenced: () => {
        if (this.settledTerm !== Infinity) this.settledTerm += 1
      },
    })

    this.workload = hooks.workload({
      fail: (invariant, text) => this.fail(invariant, text),
      acknowledged: (index, what) => this.checks.acknowledged(index, what),
      missed: (startedAt, what) => this.reportFailedOperation(startedAt, what),
      worked: (id, micros) => this.servers.find((server) => server.id === id)?.process.work(micros),
      clocks: () => this.servers.map(({ process }) => process.clock),
      revision: () => Math.max(options.library, this.checks.revisions.builtIn),
      outages: () => this.checks.time.outages,
      wasEndedByOperator: (session) => this.checks.wasEndedByOperator(session),
    })

    const memberIds = Array.from({ length: options.servers }, (_, at) => at + 1)
    this.servers = memberIds.map((id) => this.makeServer(id, memberIds))
    for (const server of this.servers) server.library = options.library
    if (origin !== undefined) handOut(origin, this.servers)

    this.clients = Array.from({ length: options.clients }, (_, at) => this.makeClient(at + 1, memberIds))
    this.checks = new ClusterChecks(this.servers, options, (id) => this.atlas.corruptMembers.has(id), {
      fail: (invariant, text) => this.fail(invariant, text),
      clientRelyingOn: (session) => this.clientRelyingOn(session),
      wasReset: ({ process }) => this.network.forget(process),
      rejoined: (id) => this.atlas.repaired(id),
    })

    for (const { id, disk } of this.servers) {
      disk.guard = this.atlas.add(id, disk, dataDirectory)
    }

    this.nemesis = new Nemesis({
      scheduler: this.scheduler,
      network: this.network,
      atlas: this.atlas,
      servers: this.servers,
      clients: this.clients,
      seed,
      hasSlowInstalls: options.always.includes('raft-node.slow-install'),
      sessionTimeout: options.sessionTimeout,
      revive: (server, millis) => this.supervisor.start(server, millis),
      reviveClient: (client, millis) => this.supervisor.startClient(client, millis),
      end: (server, how) => (how === 'kill' ? server.kill() : server.cutPower()),
      mayLoseWrites: (server) => this.mayLoseWrites(server),
      hasLostWrites: (server) => this.recordLostWrites(server),
      promoting: (id) => this.checks.promoting(id),
      garbage: (server, random) => this.sendGarbage(server, random),
      isBootstrapped: () => this.isBootstrapped,
      fail: (invariant, text) => this.fail(invariant, text),
      setBuggify: (isOn) => {
        this.places.isBuggified = isOn
      },
    })

    const { atlas, clients, nemesis, network, random, servers, supervisor } = this
    this.healing = new Healing({ atlas, clients, nemesis, network, random, servers, supervisor })
    if (hooks.hasChart === true) this.network.onMessage = (event) => this.lines.add(event.at / 1_000, chartLine(event))
  }

  async run(): Promise<RunResult> {
    const restore =
      this.hooks.allowsAmbientCalls === true
        ? undefined
        : forbidAmbientCalls((name, stack) => this.fail('determinism', `${name} was used\n${stack}`))
    const disconnect = this.hooks.instrument?.(this.places)
    const unwatch = onUnhandled((error) => this.fail('uncaught', `an unhandled rejection or exception: ${errorText(error)}`))

    try {
      this.scheduler.onStep = (process) => {
        if (process !== undefined) this.checks.stepped(process)
      }
      await this.runPhases()
      if (this.violation === undefined && this.restore === undefined) await this.runFinalChecks()
    } finally {
      this.freeze()
      disconnect?.()
      restore?.()
      unwatch()
    }

    return this.result()
  }

  private async runPhases(): Promise<void> {
    const { faultMillis, healedMillis } = this.options

    // The cluster works under faults.
    this.supervisor.startAll(this.servers, 300)
    this.supervisor.startAll(this.clients, 1_000)
    this.startOperators()
    this.drawPriorities()
    this.nemesis.start(this.plan)
    const usual = await this.goodput(warmUpMillis, this.options.overload?.fromMillis ?? 0)

    for (const planned of this.plan.filter(({ fault }) => fault === 'restore')) {
      await this.until(planned.at)
      this.restore = chooseBackup(planned, this.servers)
      if (this.restore !== undefined) return
    }

    await this.until(faultMillis)
    const end = faultMillis + healedMillis

    // Until every member has run once, the cluster needs all of them, so heal everything at once.
    const healing = this.isBootstrapped ? this.options.healing : 'all'
    this.healing.most(healing)

    let healedAt = faultMillis
    if (healing === 'oldCopy') {
      healedAt += this.options.partlyHealedMillis
      await this.bringBack(healedAt)
    } else if (healing === 'appliance') {
      healedAt += this.options.partlyHealedMillis
      await this.runAppliance()
    } else if (healing === 'sick') {
      healedAt += this.options.partlyHealedMillis
      await this.runSickMembers()
    } else if (healing !== 'all') {
      await this.waitForElections()
      this.checkLeader('eventual-leader')

      const term = this.highestTerm()
      const { acknowledged } = this.workload.counts
      healedAt = faultMillis + this.options.partlyHealedMillis
      await this.until(healedAt)

      this.checkLeader('eventual-leader')
      if (this.options.profile === 'partial') this.checkPartly(term, acknowledged)
      this.healing.rest()
    }

    // Everything is healed, so the cluster must have a stable leader and make progress.
    this.mustSucceedFrom = healedAt + graceMillis
    await this.until(this.mustSucceedFrom)
    this.checkLeader('eventual-leader')
    this.settledTerm = this.highestTerm()

    const { acknowledged, submitted } = this.workload.counts
    const afterwards = await this.goodput(this.mustSucceedFrom, end - settleMillis)
    if (this.options.overload !== undefined && afterwards < leastGoodput * usual) {
      this.fail(
        'overload-recovery',
        `long after the overload, ${afterwards.toFixed(1)} operations a second succeed; before, it was ${usual.toFixed(1)}`,
      )
    }

    await this.until(end - settleMillis)
    const isAtRest = submitted !== undefined && this.workload.counts.submitted === submitted
    if (this.clients.length > 0 && !isAtRest && this.workload.counts.acknowledged === acknowledged)
      this.fail('progress-after-faults', 'no operation was acknowledged after everything was healed')

    this.mayStart = false
    await this.until(end)

    if (this.highestTerm() > this.settledTerm)
      this.fail(
        'eventual-leader',
        `the term grew from ${this.settledTerm} to ${this.highestTerm()} long after everything was healed`,
      )
  }

  /** Gives a partly healed cluster ten election timeouts and a second to settle on a leader. */
  private async waitForElections(): Promise<void> {
    const { faultMillis, electionTimeout, profile } = this.options

    for (let timeouts = 1; timeouts <= 10; timeouts++) {
      await this.until(faultMillis + timeouts * electionTimeout)
      if (profile === 'partial') this.healing.keepSlowDiskOnFollower()
    }

    await this.until(faultMillis + 10 * electionTimeout + 1_000)
  }

  /** Runs the `OldCopy` scenario: a member restarts with an old copy of its disk. Servers kept down restart at `end`. */
  private async bringBack(end: number): Promise<void> {
    const { servers, supervisor } = this
    const hasLostWrites = (server: SimServer): void => this.recordLostWrites(server)
    const oldCopy = new OldCopy({ servers, supervisor, random: SeededRandom.of(this.options.seed, 'old-copy'), hasLostWrites })
    await this.until(end - 12_000)

    if (this.atlas.corruptMembers.size === 0) oldCopy.prepare()
    await this.until(end - 8_000)

    if (this.atlas.corruptMembers.size === 0) oldCopy.restartWithCopy()
    await this.until(end - 6_000)
    oldCopy.turn()
    await this.until(end)
    this.healing.rest()
  }

  private scenarioWorld(): ApplianceWorld {
    const { servers, supervisor, scheduler, workload } = this
    const random = SeededRandom.of(this.options.seed, 'appliance')
    return {
      servers,
      supervisor,
      random,
      pass: (millis) => this.until(scheduler.now / 1_000 + millis),
      acknowledged: () => workload.counts.acknowledged,
      highestTerm: () => this.highestTerm(),
      cloneOf: (server) =>
        server.clone(this.makeProcess('clone', 99, false), new SimDisk('clone', scheduler, random), () =>
          workload.machine('the clone'),
        ),
      fail: (invariant, text) => this.fail(invariant, text),
    }
  }

  private async runSickMembers(): Promise<void> {
    const world = this.scenarioWorld()
    await world.pass(graceMillis)
    await runOutOfDescriptors(world)
    if (this.violation === undefined) await breakReads(world)
  }

  private async runAppliance(): Promise<void> {
    const world = this.scenarioWorld()
    await world.pass(graceMillis)

    await slowDownAllDisks(world)
    this.healing.rest()
    await world.pass(graceMillis)
    if (this.violation === undefined) await runClone(world)
  }

  private recordLostWrites({ id }: SimServer): void {
    this.atlas.corrupt(id)
    this.checks.hasLostWrites(id)
  }

  /** Acknowledged operations per second between the two times. Only measured in runs with an overload. */
  private async goodput(fromMillis: number, untilMillis: number): Promise<number> {
    if (this.options.overload === undefined) return 0

    await this.until(fromMillis)
    const before = this.workload.counts.acknowledged
    await this.until(untilMillis)
    return ((this.workload.counts.acknowledged - before) / (untilMillis - fromMillis)) * 1_000
  }

  private async until(millis: number): Promise<void> {
    if (this.violation === undefined) await this.scheduler.run(millis * 1_000)
  }

  /** Checks `majority-available`: while a majority is connected, it keeps one leader and serves clients. */
  private checkPartly(term: number, acknowledged: number): void {
    if (this.highestTerm() > term)
      this.fail(
        'majority-available',
        `the term grew from ${term} to ${this.highestTerm()}, although a majority was connected all the time`,
      )
    if (this.clients.length > 0 && this.workload.counts.acknowledged === acknowledged)
      this.fail('majority-available', 'no operation was acknowledged, although a majority was connected all the time')
  }

  private get isBootstrapped(): boolean {
    return this.servers.every(({ id }) => this.checks.view(id).hasRun)
  }

  /** Checks that the cluster has a leader (`eventual-leader`). */
  private checkLeader(invariant: Invariant): void {
    if (this.violation !== undefined) return
    if (this.servers.some(({ server }) => server?.state === 'leader')) return
    this.fail(invariant, `there is no leader, although a majority is healthy: ${this.states().join('; ')}`)
  }

  private highestTerm(): number {
    return Math.max(...this.servers.map(({ id }) => this.checks.view(id).core?.currentTerm ?? 0))
  }

  /** Reports a failed operation. `operations-succeed`: operations that start well after all faults have ended must succeed. */
  private reportFailedOperation(startedAt: number, what: string): void {
    if (startedAt >= this.mustSucceedFrom)
      this.fail(
        'operations-succeed',
        `an operation failed that started at ${startedAt} ms, long after everything was healed: ${what}`,
      )
  }

  private async runFinalChecks(): Promise<void> {
    await this.checkConvergence()
    const isSpaceKnown = this.options.always.includes('snapshot-policy.small-log') && this.atlas.corruptMembers.size === 0
    if (isSpaceKnown) checkSpace(this.servers, this.options.maxSegmentSize, (text) => this.fail('bounded-disk-usage', text))
    if (this.violation === undefined) this.checkReplay()
    if (this.violation === undefined) this.workload.end()
    if (this.violation === undefined && this.operators > 0) await this.checkEmptyStart()
  }

  /**
   * Checks `operations-succeed` and `convergence`: all operations have settled, and all healthy members have the same entries.
   */
  private async checkConvergence(): Promise<void> {
    const well = this.servers.filter(({ id }) => !this.atlas.corruptMembers.has(id)).map(({ id }) => this.checks.view(id))
    const commit = highestCommit(well)

    // A pending timer makes the leader keep logging tick entries. Followers learn the last commit only from the next heartbeat,
    // so wait.
    if (notConverged(well, commit) !== undefined)
      await this.until(this.scheduler.now / 1_000 + 2 * this.options.heartbeatInterval)

    const problem = notConverged(well, commit)
    if (problem !== undefined) this.fail('convergence', `${problem}: ${this.states().join('; ')}`)
    for (const client of this.clients)
      if (client.isRunning)
        this.fail('operations-succeed', `${client.process.name} has not finished: one of its operations never settled`)
  }

  /**
   * Checks `log-replay` and `snapshot-matches-log`: replaying the committed log, from its start or from a snapshot, yields the
   * servers' state.
   */
  private checkReplay(): void {
    const process = new SimProcess(this.scheduler, this.options.seed, 'replay', -1, {
      uncaught() {},
      ended() {},
      published() {},
      hasSubscribers: () => false,
    })
    const context = SimContext.start(process, this.logger('replay'))

    const machine = (): ReturnType<Workload['machine']> & CheckedMachine =>
      this.workload.machine('the replay') as ReturnType<Workload['machine']> & CheckedMachine
    const { committed, application } = this.checks
    const replay = new Replay(committed.blocks, machine, context, (index) => application.hashAt(index))
    const differs = replay.differs(committed.initialState)
    if (differs !== undefined) this.fail('log-replay', differs)

    for (const chunks of wholeSnapshots(this.random.pick(this.servers).disk, `${dataDirectory}/snapshots`)) {
      const other = this.violation === undefined ? replay.differs(chunks) : undefined
      if (other !== undefined) this.fail('snapshot-matches-log', other)
    }
  }

  private fail(invariant: Invariant, text: string): void {
    // Only the first violation counts: later ones may be its consequences.
    if (this.violation !== undefined) return
    this.violation = new Violation(invariant, text, this.scheduler.now / 1_000)
    this.scheduler.stop()
  }

  private makeServer(id: number, memberIds: readonly number[]): SimServer {
    const { seed, electionTimeout, heartbeatInterval, sessionTimeout } = this.options
    const { maxEventsPerSession, maxSegmentSize, cacheBytes, maxPendingCommands } = this.options
    const process = this.makeProcess(hostOf(id), id)
    const disk = new SimDisk(process.name, this.scheduler, SeededRandom.of(seed, 'disk', id))

    return new SimServer(
      id,
      process,
      disk,
      {
        memberIds,
        initialIds: this.initialIdsOf(memberIds),
        ...(this.operators === 0 && { bootstrap: 'all' }),
        electionTimeout,
        heartbeatInterval,
        sessionTimeout,
        maxEventsPerSession,
        maxSegmentSize,
        cacheBytes,
        maxPendingCommands,
        maxMemoryBytes: this.options.maxMemoryBytes ?? Infinity,
        ...(this.options.snapshotThresholdBytes !== undefined && { snapshotThresholdBytes: this.options.snapshotThresholdBytes }),
        openTimeout: 30_000,
      },
      {
        transport: (context) => this.network.transport(context, { depth: this.options.depth }),
        machine: (server) => this.workload.machine(`member ${server.id}`, server.id, server.release),
        stopped: (server, error) => this.nemesis.explains(server, error) || this.supervisor.gaveUp(server, error),
        logger: (server) => this.logger(server.process.name),
        clusterId: () => this.servers.find(({ clusterId }) => clusterId !== undefined)?.clusterId,
      },
    )
  }

  private initialIdsOf(memberIds: readonly number[]): number[] {
    return memberIds.slice(0, Math.max(1, memberIds.length - this.options.joiners))
  }

  private startOperators(): void {
    const random = SeededRandom.of(this.options.seed, 'init')
    const initialIds = this.initialIdsOf(this.servers.map(({ id }) => id))
    const hasCluster = (): boolean => this.servers.some(({ id }) => this.checks.view(id).hasRun)
    let hasBegun = false

    for (let number = 1; number <= this.operators; number++) {
      this.scheduler.at(this.scheduler.now + random.integer(800) * 1_000, 'timer', undefined, () => {
        if (!hasBegun && hasCluster())
          this.fail('created-on-purpose', 'the servers have created a cluster without `copycat init`')
        hasBegun = true

        startOperator({
          ...this.startOutsider(`operator-${number}`, 90 + number),
          members: initialIds.map((id) => `${hostOf(id)}:${serverPort}`),
          restore: this.servers.some(({ restore }) => restore !== undefined),
          hasCluster,
          fail: (text) => this.fail('created-on-purpose', text),
        })
      })
    }
  }

  /**
   * Checks `created-on-purpose` by restarting all servers on empty disks, and `one-cluster` by then creating a new cluster there.
   * It ends the cluster, so it must be the last check.
   */
  private async checkEmptyStart(): Promise<void> {
    const { scheduler, random } = this
    const members = this.initialIdsOf(this.servers.map(({ id }) => id)).map((id) => `${hostOf(id)}:${serverPort}`)
    const witness = new Witness({ ...this.startOutsider('witness', 95), members })
    await this.until(scheduler.now / 1_000 + witnessOpenMillis)

    scheduler.onStep = () => {}
    this.isClusterLost = true
    for (const server of this.servers) this.supervisor.holdDown(server)
    witness.watch()
    const servers = this.servers.map((server) => server.withoutVolume(new SimDisk(server.process.name, scheduler, random)))
    for (const server of servers) server.start()

    await this.until(scheduler.now / 1_000 + emptyStartMillis)
    if (servers.some(({ server }) => server !== undefined))
      this.fail('created-on-purpose', 'servers without their volumes have created a new cluster')

    startOperator({
      ...this.startOutsider('second-operator', 96),
      members,
      restore: false,
      hasCluster: () => servers.some(({ server }) => server !== undefined),
      fail: (text) => this.fail('created-on-purpose', text),
    })
    await this.until(scheduler.now / 1_000 + emptyStartMillis)
    if (witness.hasMovedOn) this.fail('one-cluster', 'a client of the lost cluster has opened a session with the new one')
  }

  /** Starts a process that is neither a server nor a client of the workload. */
  private startOutsider(name: string, number: number): { context: Context; transport: Transport } {
    const context = SimContext.start(this.makeProcess(name, number, false), this.logger(name))
    return { context, transport: this.network.transport(context, { depth: this.options.depth }) }
  }

  private makeClient(number: number, memberIds: readonly number[]): SimClient {
    const { requestTimeout, maxInFlight, recovery, overload } = this.options
    const process = this.makeProcess(`client-${number}`, 100 + number)
    return new SimClient(
      process,
      {
        members: memberIds.map((id) => `${hostOf(id)}:${serverPort}`),
        openTimeout: 10_000,
        sessionTimeout: 0,
        requestTimeout,
        maxInFlight,
        recovery,
        ...(overload === undefined ? {} : { maxQueueDelay: overload.maxQueueDelay }),
      },
      (world) => this.workload.program(world),
      {
        transport: (context) => this.network.transport(context, { depth: this.options.depth }),
        logger: () => this.logger(process.name),
        mayStart: () => this.mayStart && this.violation === undefined,
        fail: (invariant, text) => this.fail(invariant, text),
        threw: (client, error) => this.fail('uncaught', `${client.process.name}: ${errorText(error)}`),
      },
    )
  }

  /**
   * The name of a client that still considers this session valid. Only its clock counts, because the message about the session's
   * end may still be in flight.
   */
  private clientRelyingOn(id: number): string | undefined {
    const client = this.clients.find(({ client: raftClient, process }) => {
      if (raftClient === undefined || !process.isUp) return false
      const { session } = raftClient
      return session.id === id && !session.hasEnded && session.validUntil > process.clock.monotonic()
    })
    return client?.process.name
  }

  private makeProcess(name: string, number: number, isWatched = true): SimProcess {
    return new SimProcess(this.scheduler, this.options.seed, name, number, {
      uncaught: (process, error) => this.fail('uncaught', `${process.name}: ${errorText(error)}`),
      ended: (process) => this.handleProcessExit(process),
      published: (_, channel, message) => {
        if (isWatched && !this.isClusterLost && channel === raftChannel) this.checks.told(message as RaftEvent)
      },
      hasSubscribers: (channel) => channel === raftChannel,
    })
  }

  private handleProcessExit(ended: SimProcess): void {
    const server = this.servers.find(({ process }) => process === ended)
    this.supervisor.ended(server, server === undefined ? undefined : this.checks.view(server.id).role)
    this.checks.ended(ended)
    this.network.processEnded(ended, server?.isLosingPower === true ? 'silent' : 'reset')
    server?.ended()
    this.clients.find(({ process }) => process === ended)?.ended()
  }

  /** Whether a server's disk may be replaced by an older copy: no guarantee may depend on the data that it would lose. */
  private mayLoseWrites({ id, disk: { faultCounts } }: SimServer): boolean {
    const { bitRot, misdirectedWrite, lostFile, resurrectedFile, wipedDisk } = faultCounts

    // After such corruption, it is unknown which votes and acknowledgements the server has sent.
    if (bitRot + misdirectedWrite + lostFile + resurrectedFile + wipedDisk > 0) return false
    return this.atlas.allowsCorruption(id) && this.checks.mayLoseWrites(id)
  }

  /** Draws new relative speeds for all processes a few times in the run, to vary the order of their events. */
  private drawPriorities(): void {
    if (!this.options.hasPriorities) return
    for (let change = 0; change < 4; change++) {
      this.scheduler.at(this.random.integer(this.options.faultMillis) * 1_000, 'timer', undefined, () => {
        for (const { process } of [...this.servers, ...this.clients]) process.turnMicros = this.random.pick([5, 20, 200, 2_000])
      })
    }
  }

  private sendGarbage(server: SimServer, random: SeededRandom): boolean {
    const client = this.clients.find(({ process }) => process.isUp)
    if (client?.context === undefined || !client.process.isUp) return false

    this.network.sendRaw(
      client.context,
      { host: server.process.name, port: serverPort },
      random.bytes(random.logBetween(1, 2_048)),
    )
    return true
  }

  private logger(name: string): Logger {
    return this.lines.logger(name, () => this.scheduler.now / 1_000, this.hooks.hasChart === true)
  }

  /** Ends all processes when the run is over. */
  private freeze(): void {
    this.savedStates = this.states()
    for (const { process } of [...this.servers, ...this.clients]) process.kill()
  }

  private states(): string[] {
    return this.servers.map((server) =>
      serverState(server, this.checks.view(server.id), this.atlas.corruptMembers.has(server.id)),
    )
  }

  private result(): RunResult {
    const { acknowledged, failed, unknown } = this.workload.counts
    return {
      options: this.options,
      plan: this.plan,
      violation: this.violation,
      hash: this.scheduler.trace.digest,
      events: this.scheduler.events,
      millis: this.scheduler.now / 1_000,
      acknowledged,
      failed,
      unknown,
      leaderChanges: this.checks.elections.termsLed,
      faults: this.nemesis.totals(),
      coverage: this.places.coverage,
      committed: this.checks.committed.log.lastIndex,
      lines: this.lines.all(),
      states: this.savedStates,
    }
  }

  /** The states of the servers before their processes were ended. */
  private savedStates: readonly string[] = []
}
