/**
 * Every class of faults that a run may have. The seed decides which of them a run has, and how often, when and where they happen.
 * The report counts only faults that really happened.
 */
export const faultClasses = [
  // Faults of processes.
  'kill',
  'killInside',
  'killAll',
  'pause',
  'stall',
  'slowTurns',
  'maxClockDriftRatio',
  'wallJump',
  'clientKill',
  'clientPause',
  // Power cuts and disk faults.
  'powerCut',
  'powerCutAll',
  'slowDisk',
  'diskHang',
  'readError',
  'writeError',
  'shortWrite',
  'syncError',
  'noSpace',
  // Permanent corruption, limited by `FaultAtlas` to what the cluster promises to survive.
  'bitRot',
  'misdirectedWrite',
  'lostFile',
  'resurrectedFile',
  'staleDisk',
  'wipedDisk',
  // Network faults.
  'latency',
  'loss',
  'duplicate',
  'replay',
  'reorder',
  'partition',
  'oneWayCut',
  'flapping',
  'clientCut',
  'clog',
  'swizzleClog',
  'reset',
  'silentBreak',
  // Faults of byte streams, in runs whose connections use the real framing.
  'corruptChunk',
  'stuckWindow',
  'garbage',
  // Rare branches in our own code, as in FoundationDB.
  'buggify',
] as const

/**
 * Classes that are never drawn by default. They happen only on request and in profiles about them:
 *
 * - `deposedLeader`: the connections of a leader are reset, then the leader is cut off from the other servers.
 * - `mutedLeader`: a leader is cut off from the other servers without a reset.
 * - `hungLeader`: like `deposedLeader`, while the disk of the leader hangs.
 * - `slowHandover`: like `deposedLeader`, and all disks hang as soon as another server leads.
 * - `lateAnswers`: answers to a leader take longer and longer, then nothing that it sends arrives.
 * - `crashAtTruncation`: a server ends just after it has removed entries from its log.
 * - `crashAtVote`: a server ends while it stores a term or a vote.
 * - `driftedLeader`: a leader with a slow clock is cut off from servers with fast clocks.
 * - `unreadableLog`: a leader often cannot read from its disk what another server has missed.
 * - `laggard`: a follower is cut off, or down, for so long that the others have removed entries that it needs.
 * - `crashAtSnapshot`: a server ends while it takes, publishes, sends, receives or removes a snapshot.
 * - `corruptSnapshot`: a disk corrupts a snapshot that a server has received, before the server reads it back.
 * - `backup`, `restore`: an operator makes a backup; all machines are lost, and new ones begin a cluster with a backup.
 * - `lateReads`: a follower waits for a read of its log while it gets a snapshot, and the same entries from another leader.
 * - `fullDisks`: the disks of several servers fill up at once, and one of these servers starts again.
 * - `fullLeaderDisk`: the disk of the leader fills up while all other disks have space.
 * - `release`: the next server is restarted with the second release, or one goes back to the first.
 * - `libraryUpdate`: the same with Copycat's own revisions. Once all servers are updated, an operator switches to the newest.
 * - `edit`: a server is restarted with an edited class. `handover`: the leader is closed or drained, and started again.
 * - `drainAll`: all clients and servers drain together, and start again.
 * - `transfer`, `leaseSwitch`, `endSession`, `memberChange`: an operator transfers the leadership, switches leader leases on or
 *   off, ends a session, or removes, demotes or promotes a member.
 */
export const stagedFaultClasses = [
  'deposedLeader',
  'mutedLeader',
  'hungLeader',
  'slowHandover',
  'lateAnswers',
  'crashAtTruncation',
  'crashAtVote',
  'driftedLeader',
  'unreadableLog',
  'laggard',
  'crashAtSnapshot',
  'corruptSnapshot',
  'lateReads',
  'fullDisks',
  'fullLeaderDisk',
  'backup',
  'restore',
  'transfer',
  'leaseSwitch',
  'endSession',
  'memberChange',
  'release',
  'libraryUpdate',
  'edit',
  'handover',
  'drainAll',
] as const

/** Name of a class of {@link stagedFaultClasses}. */
export type StagedFaultClass = (typeof stagedFaultClasses)[number]

/** Name of a class of faults. */
export type FaultClass = (typeof faultClasses)[number] | StagedFaultClass

/** Fault classes that only occur in runs whose connections carry byte streams instead of whole messages. */
export const streamFaultClasses: ReadonlySet<FaultClass> = new Set(['corruptChunk', 'stuckWindow', 'garbage'])

/** Fault classes that only occur in runs whose connections carry whole messages instead of byte streams. */
export const messageFaultClasses: ReadonlySet<FaultClass> = new Set(['loss', 'duplicate', 'replay', 'reorder'])

/** Classes of permanent corruption to disks. */
export const lastingFaultClasses: ReadonlySet<FaultClass> = new Set([
  'bitRot',
  'misdirectedWrite',
  'lostFile',
  'resurrectedFile',
  'staleDisk',
  'wipedDisk',
])

/** One fault of a plan. It is plain data, so that a plan can be reduced to the faults that matter. */
export interface PlannedFault {
  /** Virtual milliseconds since the start of the run. */
  readonly at: number
  readonly fault: FaultClass
  /** Selects the server, client or link: the number is taken modulo their count. */
  readonly target: number
  /** How strong the fault is, from 0 to 999. The meaning depends on the class. */
  readonly strength: number
  /** Duration in milliseconds, for faults that last. */
  readonly duration: number
}

/** Whether a `transfer` of this strength also cuts the old leader off from the other servers. */
export function transferCutsLeader(strength: number): boolean {
  return strength % 3 === 0
}
