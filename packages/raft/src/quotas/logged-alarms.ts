import type { Alarm, GrowthCheck } from '@copycat/client-service'
import { type MemoryStatus, QuotaError } from '@copycat/protocol'
import { encodeControlRecord, isOverQuota, type QuotaAlarms, type ReplicatedState } from '@copycat/replicated-state'
import type { MemoryAccount, QuotaTarget } from '@copycat/state-machine/runtime'
import { bytesText } from '@copycat/utils/internal'
import { cover } from '@copycat/utils/instruments'
import type { OpenBlock } from '../replication/open-block.ts'
import type { SpaceQuota } from './space-quota.ts'
import type { MemoryQuota } from './memory-quota.ts'

/** The memory of a typical map entry with 100 bytes of key and value. Used to express free memory as a number of entries. */
const entryBytes = 320

/** The most over-quota resources that a health report lists, so that it stays short. */
const maxReportedResources = 10

/**
 * The quota alarms of the cluster. A leader decides them after each measurement of memory, logs each change, and enforces it on
 * new commands at once. Handlers and timers see them when the alarm's log entry is applied.
 */
export class LoggedAlarms {
  private readonly state: ReplicatedState
  private readonly openBlock: Pick<OpenBlock, 'add'>
  private readonly memory: MemoryQuota
  private readonly disks: SpaceQuota
  /** This leader's latest alarms, which may not be applied yet. Undefined: this member does not lead. */
  private decided: QuotaAlarms | undefined
  /** Whether the entry with the latest alarms failed to reach the log, and must be appended again. */
  private isEntryLost = false

  constructor(state: ReplicatedState, openBlock: Pick<OpenBlock, 'add'>, memory: MemoryQuota, disks: SpaceQuota) {
    this.state = state
    this.openBlock = openBlock
    this.memory = memory
    this.disks = disks
  }

  /** Whether this member decides the alarms now, because it leads. */
  get isDeciding(): boolean {
    return this.decided !== undefined
  }

  get status(): MemoryStatus | undefined {
    const { memory, current } = this
    if (!memory.isLimited) return undefined

    const resources = [...new Set([...this.accountsOverQuota, ...memory.sizes.large])]
      .map(({ id, path, sizeBytes }) => ({ path, sizeBytes, isOverQuota: isOverQuota(current, id) }))
      .sort((a, b) => b.sizeBytes - a.sizeBytes)

    const { usedBytes, quotaBytes, smallestMember } = memory
    return { usedBytes, quotaBytes, smallestMember, isOverQuota: isOverQuota(current), resources }
  }

  /** Called when this leader starts to serve. It continues from the alarms that earlier leaders logged. */
  start(): void {
    this.decided = this.state.control.alarms
    this.update()
  }

  stop(): void {
    this.decided = undefined
    this.isEntryLost = false
    this.memory.sizes.handleLeadershipEnd()
  }

  /** On the leader, decides the alarms anew, and logs them if they have changed. */
  update(): void {
    const { decided: before, memory } = this
    if (before === undefined) return

    const isDiskFull = this.disks.isShort
    // A memory measurement from before this leadership may miss most of the state, as after a restart. It would wrongly clear all
    // alarms.
    const alarms = memory.sizes.isCountOfLeader ? memory.sizes.evaluate(before, memory, isDiskFull) : { ...before, isDiskFull }
    if (areEqual(alarms, before) && !this.isEntryLost) return

    if (alarms.resources.size > before.resources.size) cover('logged-alarms.resource-over-quota')
    this.decided = alarms
    this.isEntryLost = false

    this.openBlock.add('control', encodeControlRecord({ kind: 'alarms', alarms }), 1, (index) => {
      if (index === undefined && this.decided === alarms) this.isEntryLost = true
    })
  }

  /** Returns the quota check for the commands of one frame, or undefined if all are accepted. */
  growthCheck(onlyReads: boolean): GrowthCheck | undefined {
    const { isMemoryFull, resources } = this.current
    // A burst of commands can fill a disk before the alarms are next updated, so check the disk reports directly.
    const diskShortage = this.disks.shortage
    const isReaderLimited = onlyReads && this.memory.isShort
    if (!isMemoryFull && resources.size === 0 && diskShortage === undefined && !isReaderLimited) return undefined

    // Creating an error costs much more than checking a command, so the commands of a frame share their errors.
    const errors = new Map<number | undefined, QuotaError>()
    const refuse = (resource: number | undefined, describe: () => string): QuotaError => {
      if (!errors.has(resource)) errors.set(resource, new QuotaError(describe()))
      return errors.get(resource)!
    }

    return (growth: QuotaTarget) => {
      const { memory } = this
      const { resource, mayUseReserve } = growth
      if (resource !== undefined && resources.has(resource) && !memory.sizes.hasOwnReserve({ resource, mayUseReserve }, memory))
        return refuse(resource, () => this.describeResource(this.state.memory.account(resource)!))

      const isRefused =
        ((isMemoryFull || diskShortage !== undefined) && !memory.sizes.hasCommonReserve(growth, memory))
        || (isReaderLimited && !memory.sizes.hasReaderReserve(growth, memory))
      return isRefused ? refuse(undefined, () => diskShortage ?? this.describeMemory()) : undefined
    }
  }

  problems(): Alarm[] {
    const { isMemoryFull } = this.current
    const code = 'COPYCAT_QUOTA'
    const ofResources = this.accountsOverQuota
      .slice(0, maxReportedResources)
      .map((account) => ({ code, key: `resource ${account.id} is over quota`, message: this.describeResource(account) }))
    if (!isMemoryFull && !this.memory.isShort) return ofResources

    const key = isMemoryFull ? 'memory is full' : 'memory is running low'
    return [...ofResources, { code, key, message: this.describeMemory(), refusesWrites: isMemoryFull }]
  }

  private get current(): QuotaAlarms {
    return this.decided ?? this.state.control.alarms
  }

  private get accountsOverQuota(): MemoryAccount[] {
    return [...this.current.resources].flatMap((id) => this.state.memory.account(id) ?? [])
  }

  private describeResource({ path, sizeBytes, evictsOverQuota }: MemoryAccount): string {
    if (evictsOverQuota === true) {
      const share = `rate limiters share a tenth of the quota of ${bytesText(this.memory.quotaBytes)}`
      return `'${path}' has stopped growing at ${bytesText(sizeBytes)}, because ${share}; for more keys, ${this.describeRaise()}`
    }

    const subject = path === '' ? 'the table of resources' : `'${path}'`
    const remedy = path === '' ? 'delete resources' : 'delete something from it'
    return (
      `${subject} is over quota: it has grown to ${bytesText(sizeBytes)}, and ${this.describeUse()}; `
      + `${remedy}, or ${this.describeRaise()}`
    )
  }

  private describeMemory(): string {
    const { smallestMember, quotaBytes, usedBytes } = this.memory
    const subject = smallestMember === undefined ? 'the cluster' : `member ${smallestMember}`
    const entries = roughly(Math.max(0, quotaBytes - usedBytes) / entryBytes)
    const free = this.current.isMemoryFull ? 'no memory for more state' : `memory for ${entries} more entries of 100 bytes`
    return `${subject} has ${free}: ${this.describeUse()}; delete something, or ${this.describeRaise()}`
  }

  private describeUse(): string {
    return `the state uses ${bytesText(this.memory.usedBytes)} of ${bytesText(this.memory.quotaBytes)}`
  }

  private describeRaise(): string {
    return this.memory.smallestMember === undefined ? 'raise the maxStateBytes limit' : 'give the members more memory'
  }
}

function areEqual(a: QuotaAlarms, b: QuotaAlarms): boolean {
  return (
    a.isMemoryFull === b.isMemoryFull
    && a.isDiskFull === b.isDiskFull
    && a.resources.size === b.resources.size
    && [...a.resources].every((id) => b.resources.has(id))
  )
}

/** Formats a number with two significant digits, such as `40,000`. */
function roughly(count: number): string {
  const rounded = Number(Math.floor(count).toPrecision(2))
  return String(rounded).replaceAll(/\B(?=(\d{3})+$)/g, ',')
}
