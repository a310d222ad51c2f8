import type { Alarm } from '@copycat/client-service'
import { countField, decodeField, encodeField, listField } from '@copycat/protocol/codecs'
import { withPayload } from '@copycat/protocol/wire'
import type { Incarnation } from '@copycat/raft-types'
import { maxTurnMillis } from '@copycat/replicated-state'
import type { Feature } from '../base/feature.ts'
import type { FeatureDependencies } from '../replication/create-replication.ts'
import { leaderHeader } from '../replication/leader-header.ts'
import { ServerMessageType } from '../wire/server-message-type.ts'

const idList = /* @__PURE__ */ listField(countField, Infinity)

/** Unreadable resources are tried again after a second, and then after twice as long each time, up to this many seconds. */
const maxRetrySeconds = 64

/** Runs the `ResourceCheck` of the state machine in slices, and exchanges its reports with the other members. */
export class ResourceReports implements Feature {
  readonly notifications: NonNullable<Feature['notifications']> = {
    [ServerMessageType.unreadable]: (from, bytes) => {
      this.reports.set(from, new Set(decodeField(idList, bytes)))
      this.review()
    },
  }
  private readonly dependencies: FeatureDependencies
  private readonly reports = new Map<Incarnation, ReadonlySet<number>>()
  private isLeader = false
  private isScheduled = false
  private isStopped = false
  private seconds = 0

  constructor(dependencies: FeatureDependencies) {
    this.dependencies = dependencies
  }

  start(): void {
    this.checkLater()
  }

  stop(): void {
    this.isStopped = true
  }

  leadershipStarted(): void {
    this.isLeader = true
    this.review()
  }

  leadershipEnded(): void {
    this.isLeader = false
  }

  peerDisconnected(server: Incarnation): void {
    this.reports.delete(server)
  }

  everySecond(): void {
    this.seconds += 1
    if (this.seconds % maxRetrySeconds === 0 || maxRetrySeconds % this.seconds === 0)
      this.dependencies.state.resourceCheck?.retry()
    if (!this.isScheduled) this.check()
  }

  problems(): readonly Alarm[] {
    return this.dependencies.state.resourceCheck?.problems() ?? []
  }

  private checkLater(): void {
    if (this.dependencies.state.resourceCheck === undefined) return

    this.isScheduled = true
    this.dependencies.options.context.nextTurn(() => this.check())
  }

  private check(): void {
    const { state, peers, options } = this.dependencies
    const { resourceCheck } = state
    this.isScheduled = false
    if (resourceCheck === undefined || this.isStopped || state.isInstalling) return

    const until = options.context.monotonic() + maxTurnMillis
    while (resourceCheck.step()) if (options.context.monotonic() >= until) return this.checkLater()

    const report = resourceCheck.report()
    if (report !== undefined) peers.broadcastNotification(ServerMessageType.unreadable, [encodeField(idList, report)])
    this.review()
  }

  private review(): void {
    const { core, driver, state, peers } = this.dependencies
    if (state.resourceCheck === undefined || state.isInstalling) return

    const others = core.configuration.servers.filter(({ id }) => id !== core.id)
    const leader = others.find(({ id }) => id === core.leader)
    const commands = state.resourceCheck.review({
      isLeader: this.isLeader,
      isAlone: others.length === 0,
      ofLeader: leader && this.reports.get(leader.incarnation),
      ofOthers: others.filter(({ id }) => peers.isConnected(id)).map(({ incarnation }) => this.reports.get(incarnation)),
    })

    // If one is lost, the next review returns it again.
    for (const command of commands) driver.openBlock.add('commands', withPayload(leaderHeader, 0, command), 1, () => {})
  }
}
