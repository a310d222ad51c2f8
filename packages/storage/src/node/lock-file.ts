import { randomBytes } from 'node:crypto'
// eslint-disable-next-line no-restricted-syntax -- A lock need not survive a power cut.
import { closeSync, fstatSync, linkSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { codeOf, StorageLockedError } from '../errors.ts'
import type { FileLock } from '../file-system.ts'
import { LivenessSocket, removeSocket } from './liveness-socket.ts'
import { isMissing, leaseDuration, LockLease, touchInterval } from './lock-lease.ts'
import { decodeOwner, encodeOwner, judgeOwner, type OwnerRecord, ownRecord } from './lock-owner.ts'
import { type LockSystem, nodeLockSystem } from './lock-system.ts'

/** An owner that the operating system knows nothing about counts as dead after it has missed this many touches. */
const missedTouches = 10

/** How often a waiting process looks at the lock file between two touches. */
const looksPerTouch = 4

/** Milliseconds until a replaced owner has certainly stopped writing: its lease, plus a second for the caches of its mount. */
const fencingDelay = leaseDuration + 1_000

/** The process that holds a lock. */
export interface LockOwner {
  /** Different each time the lock is taken. */
  readonly id: string
  readonly pid: number
  readonly host: string
  /** Whether 127.0.0.1 means the same to the owner as to this process. It does not in another container or machine. */
  readonly sharesLoopback: boolean
}

/** A lock file as it was at one moment. */
interface Sighting {
  readonly text: string
  readonly modified: bigint
  readonly owner: OwnerRecord | undefined
}

/** An owner is `silent` if it has stopped touching its lock. Unlike one that is `gone`, it may only be paused. */
type Verdict = 'alive' | 'gone' | 'silent' | 'replaced'

/**
 * Takes the lock file at `path`. The lock lasts until it is released, or until the process or thread of its owner exits. Taking
 * over from a dead owner is immediate if that owner used the same kernel and mount, and takes 13 seconds otherwise.
 * @throws (rejects) {StorageLockedError} {StorageCorruptionError} as of `FileSystem.lock`.
 */
export async function lockFile(
  path: string,
  system: LockSystem = nodeLockSystem,
  onWait?: () => void,
): Promise<Required<FileLock>> {
  const contest = new LockContest(path, system, onWait)
  // Check for a running owner before creating anything, so that a full disk does not hide that the directory is locked.
  await contest.refuseLiveOwner(path)

  const socket = await LivenessSocket.listen(path)
  let own: string
  let lease: LockLease
  try {
    const viewpoint = system.readViewpoint(dirname(path))
    own = encodeOwner(ownRecord(viewpoint, socket.name, socket.isListening))
    await contest.take(path, own)
    lease = new LockLease(path, own, system)
  } catch (error) {
    await socket.close()
    throw error
  }

  if (contest.hasReplacedSilentOwner) await system.sleep(fencingDelay)
  return {
    lease,
    release: async () => {
      lease.stop()
      try {
        // Another process may own the file by now, if this one has lost the lock or releases it twice.
        if (readLock(path)?.text === own) rmSync(path, { force: true })
      } finally {
        await socket.close()
      }
    },
  }
}

/**
 * The process that holds the lock at `path`, or undefined when none does. Changes nothing on the disk. For an owner on another
 * machine or mount it waits for the next touch, which takes up to a second if the owner is alive, and ten if it is not.
 * @param options with `wait: false` it never waits, and reports only an owner that the operating system knows to be alive.
 * @throws (rejects) {StorageCorruptionError} when the file does not tell its owner.
 */
export async function lockOwner(path: string, { wait = true }: { readonly wait?: boolean } = {}): Promise<LockOwner | undefined> {
  const contest = new LockContest(path, nodeLockSystem)
  for (;;) {
    const seen = look(path)
    if (seen?.owner === undefined) return undefined

    const verdict = await (wait ? contest.watch(path, seen) : contest.judge(seen))
    if (verdict === 'alive') return contest.describe(seen.owner)
    if (verdict !== 'replaced') return undefined
  }
}

/** One process's attempt to find out who holds a lock, and to take it if nobody does. */
class LockContest {
  hasReplacedSilentOwner = false
  /** The main lock file. The owners' sockets are named after it. */
  private readonly path: string
  private readonly system: LockSystem
  private readonly onWait: (() => void) | undefined
  /** The file whose owner was found silent, so that the wait is not repeated. */
  private silent: Sighting | undefined

  constructor(path: string, system: LockSystem, onWait?: () => void) {
    this.onWait = onWait
    this.path = path
    this.system = system
  }

  /**
   * Creates the lock file, or replaces that of a dead owner. To replace it, a process first takes a second lock and looks at the
   * file again. Otherwise it could replace the file of the next owner, and two processes would write to one log.
   */
  async take(path: string, own: string): Promise<void> {
    while (!tryCreate(path, own)) {
      const dead = await this.refuseLiveOwner(path)
      if (dead === undefined) continue

      const takeover = `${path}.takeover`
      await this.take(takeover, own)
      try {
        if (isSame(readLock(path), dead.seen)) {
          // A rename leaves no moment without a lock file, in which a third process could skip the fencing delay.
          renameSync(takeover, path)
          if (dead.isSilent) removeSocket(this.path, dead.seen.owner!.id)
          this.hasReplacedSilentOwner ||= dead.isSilent
          return
        }
      } finally {
        if (readLock(takeover)?.text === own) rmSync(takeover, { force: true })
      }
    }
  }

  /**
   * @returns the lock file of a dead or silent owner, or undefined if there is no such file.
   * @throws (rejects) {StorageLockedError} when the owner is alive. {StorageCorruptionError}
   */
  async refuseLiveOwner(path: string): Promise<{ readonly seen: Sighting; readonly isSilent: boolean } | undefined> {
    for (;;) {
      const seen = look(path)
      if (seen === undefined) return undefined
      const { owner } = seen
      if (owner === undefined) return { seen, isSilent: false }

      const verdict = await this.watch(path, seen)
      if (verdict === 'replaced') continue
      if (verdict === 'alive') {
        throw new StorageLockedError(path, owner.pid, this.describe(owner).sharesLoopback ? undefined : owner.host)
      }

      if (verdict === 'gone') removeSocket(this.path, owner.id)
      return { seen, isSilent: verdict === 'silent' }
    }
  }

  /**
   * Watches a lock file until it is clear what has become of its owner. It only asks whether the modification time changes, so
   * the clocks of the machines need not agree. And it counts its looks instead of the time, so a pause of this process, which the
   * owner may have shared, does not count against the owner.
   */
  async watch(path: string, seen: Sighting): Promise<Verdict> {
    for (let looks = 0; ; looks++) {
      const verdict = await this.judge(seen)
      if (verdict !== 'unknown') return verdict

      if (looks === missedTouches * looksPerTouch) this.silent = seen
      if (isSame(this.silent, seen)) return 'silent'

      if (looks === 0) this.onWait?.()
      await this.system.sleep(touchInterval / looksPerTouch)

      const now = readLock(path)
      if (now?.text !== seen.text) return 'replaced'
      if (now.modified !== seen.modified) return 'alive'
    }
  }

  async judge({ owner }: Sighting): ReturnType<typeof judgeOwner> {
    const { path, system } = this
    return owner === undefined
      ? 'gone'
      : judgeOwner(owner, system.readViewpoint(dirname(path)), () => system.knock(path, owner.id))
  }

  describe({ id, pid, host, kernel, networkNamespace }: OwnerRecord): LockOwner {
    const here = this.system.readViewpoint(dirname(this.path))
    // Outside of Linux, `kernel` changes with the host name, which a laptop may do whenever it joins a network.
    const sharesLoopback = networkNamespace === here.networkNamespace && (networkNamespace === '' || kernel === here.kernel)
    return { id, pid, host, sharesLoopback }
  }
}

/** Writes a temporary file and links it to `path`, so that no other process sees an empty lock and takes it for abandoned. */
function tryCreate(path: string, text: string): boolean {
  const whole = `${path}.${randomBytes(8).toString('hex')}`
  try {
    writeFileSync(whole, text, { mode: 0o600 })
    linkSync(whole, path)
    return true
  } catch (error) {
    const { code, syscall } = error as NodeJS.ErrnoException
    if (code === 'EEXIST') return false
    if (syscall !== 'link') throw error
  } finally {
    rmSync(whole, { force: true })
  }

  return tryCreateEmpty(path, text)
}

/** The fallback for file systems without hard links. Other processes may briefly see the lock file empty. */
function tryCreateEmpty(path: string, text: string): boolean {
  try {
    writeFileSync(path, text, { flag: 'wx', mode: 0o600 })
    return true
  } catch (error) {
    if (codeOf(error) === 'EEXIST') return false
    throw error
  }
}

/** @throws {StorageCorruptionError} */
function look(path: string): Sighting | undefined {
  const file = readLock(path)
  return file && { ...file, owner: decodeOwner(path, file.text) }
}

/** Gets the modification time from the open file, because NFS refreshes its cached attributes when a file is opened. */
function readLock(path: string): Omit<Sighting, 'owner'> | undefined {
  let descriptor: number | undefined
  try {
    descriptor = openSync(path, 'r')
    return { text: readFileSync(descriptor, 'utf8'), modified: fstatSync(descriptor, { bigint: true }).mtimeNs }
  } catch (error) {
    if (isMissing(error)) return undefined
    throw error
  } finally {
    if (descriptor !== undefined) closeSync(descriptor)
  }
}

function isSame(one: Omit<Sighting, 'owner'> | undefined, other: Sighting): boolean {
  return one?.text === other.text && one.modified === other.modified
}
