import type { Alarm } from '@copycat/client-service'
import type { RaftCore } from '@copycat/consensus'
import type { LoggedConfiguration } from '@copycat/raft-types'
import { raftChannel } from '@copycat/utils/internal'
import type { RaftEvent } from '../base/diagnostics.ts'
import type { Feature } from '../base/feature.ts'
import { MetricsRecorder } from '../base/metrics-recorder.ts'
import type { ResolvedRaftServerOptions } from '../base/options.ts'
import { initialConfiguration, loggedConfigurations } from '../peers/configurations.ts'
import type { Peers } from '../peers/peers.ts'
import { Applier, type ApplierEvents } from './applier.ts'
import { Driver, type EffectHandlers } from './driver.ts'
import { Persister } from './persister.ts'
import { createCore, type RecoveredMember } from './recovered-member.ts'
import { Watchdog } from './watchdog.ts'

const poolAdvice = "That includes any wait for Node's thread pool (see UV_THREADPOOL_SIZE)"

/** What every feature may use. */
export interface FeatureDependencies extends RecoveredMember {
  readonly options: ResolvedRaftServerOptions
  readonly peers: Peers
  readonly core: RaftCore
  readonly driver: Driver
  /** The configurations that were known at the start, oldest first. The first is the one with which the cluster began. */
  readonly configurations: readonly [LoggedConfiguration, ...LoggedConfiguration[]]
  /** Stops the server with a fatal error. */
  readonly fail: (error: unknown) => void
}

/** The consensus core, and the components that persist, replicate and apply its entries. */
export interface ReplicationFeature extends Feature, Pick<FeatureDependencies, 'core' | 'driver' | 'configurations'> {
  readonly applier: Applier
  readonly persister: Persister
  readonly metrics: MetricsRecorder
  /** Drops the blocks from memory that are applied, and that no connected follower lacks. */
  trimCache(): void
}

export function createReplication(
  options: ResolvedRaftServerOptions,
  recovered: RecoveredMember,
  peers: Peers,
  node: EffectHandlers & ApplierEvents,
): ReplicationFeature {
  const { context } = options
  const { log, state, bootstrap } = recovered
  const configurations = [
    { index: 0, configuration: initialConfiguration(bootstrap, options.members) },
    ...(state.configuration === undefined ? [] : [state.configuration]),
    ...loggedConfigurations(log, state.lastApplied),
  ] as const

  const core = createCore(options, recovered, configurations)
  const metrics = new MetricsRecorder(core, context, bootstrap.clusterId)
  const driver = new Driver(core, log, peers, options, node)
  const applier = new Applier(log, state, context, driver.diskReads, node)
  const persister = new Persister(recovered, context, metrics, driver, applier)
  const watchdog = new Watchdog(core, driver, persister, metrics, {
    ...options,
    applyingMillis: () => state.turn.totalMillis,
  })

  const trimCache = (): void => {
    // The block of the last applied entry stays, so that the log still knows its time if all later ones are truncated.
    let neededFrom = state.lastApplied
    if (core.role === 'leader') {
      for (const { incarnation } of core.configuration.servers) {
        if (peers.isReached(incarnation)) neededFrom = Math.min(neededFrom, core.matchIndex(incarnation) + 1)
      }
    }

    log.evictBefore(neededFrom)
  }

  return {
    core,
    driver,
    configurations,
    applier,
    persister,
    metrics,
    trimCache,
    // A slow follower or a slow sync may finish after the last entry was applied.
    everySecond: trimCache,
    start() {
      context.channel(raftChannel).publish({ type: 'started', member: core.id, core, log } satisfies RaftEvent)
      driver.start(persister)
      watchdog.start()
    },
    stop() {
      watchdog.stop()
      applier.stop()
      driver.stop()
    },
    leadershipStarted() {
      driver.openBlock.lastPlaced = core.lastIndex
    },
    leadershipEnded: () => driver.openBlock.deferred.clear(),
    roleChanged({ leader, term }) {
      state.leaderWarnings.isLeader = leader === core.id
      metrics.handleRoleChange(leader, term)
    },
    problems() {
      const problems: Alarm[] = []

      const { shortage } = recovered.storage
      if (shortage !== undefined) problems.push({ code: 'COPYCAT_SYSTEM_SHORTAGE', message: shortage })

      const millis = Math.round(persister.slowSyncMillis)
      const message = `the disk takes about ${millis} ms to sync a write, which slows down writes and elections. ${poolAdvice}`
      if (millis > 0) problems.push({ code: 'COPYCAT_DISK_SLOW', message })

      return problems
    },
    peerConnected: (server) => driver.step({ type: 'connected', server }),
  }
}
