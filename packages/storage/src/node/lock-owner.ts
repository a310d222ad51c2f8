import { readFileSync, readlinkSync, statSync } from 'node:fs'
import { hostname } from 'node:os'
import { crc32 } from 'node:zlib'
import { codeOf, StorageCorruptionError } from '../errors.ts'
import type { SocketAnswer } from './liveness-socket.ts'

/** Where a process runs, and how it sees a directory. A value that the system does not provide is empty. */
export interface Viewpoint {
  readonly host: string
  /** The boot id of the kernel. Systems that have none use the platform and the host name instead. */
  readonly kernel: string
  /** The Linux namespaces for process ids and for the network, in which containers differ. */
  readonly pidNamespace: string
  readonly networkNamespace: string
  /** The directory's device and inode numbers. A bind mount keeps both; NFS, FUSE and virtual machines have their own devices. */
  readonly device: string
  readonly inode: string
}

/** The content of a lock file. */
export interface OwnerRecord extends Viewpoint {
  /** Random, and different each time the lock is taken. It is also the name of the liveness socket. */
  readonly id: string
  readonly hasSocket: boolean
  readonly pid: number
  /** On Linux, the owner's thread as a path below `/proc`, and its start time, which tells it from a later one with that id. */
  readonly thread: string
  readonly start: string
}

/** How this process sees `directory`. */
export function readViewpoint(directory: string): Viewpoint {
  const { dev, ino } = statSync(directory, { bigint: true })
  const bootId = orEmpty(() => readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim())
  return {
    host: hostname(),
    kernel: bootId === '' ? `${process.platform} ${hostname()}` : bootId,
    pidNamespace: orEmpty(() => readlinkSync('/proc/self/ns/pid')),
    networkNamespace: orEmpty(() => readlinkSync('/proc/self/ns/net')),
    device: String(dev),
    inode: String(ino),
  }
}

/** The record with which the calling thread takes a lock. */
export function ownRecord(viewpoint: Viewpoint, id: string, hasSocket: boolean): OwnerRecord {
  const thread = orEmpty(() => readlinkSync('/proc/thread-self'))
  return { id, hasSocket, pid: process.pid, thread, start: readStartTime(thread) ?? '', ...viewpoint }
}

/** The text of a lock file: the record as JSON, a space, and the CRC-32 of the JSON in 8 hexadecimal digits. */
export function encodeOwner(owner: OwnerRecord): string {
  return withChecksum(JSON.stringify(owner))
}

/**
 * @returns undefined for an empty or zeroed file, which is what a power cut can leave behind.
 * @throws {StorageCorruptionError}
 */
export function decodeOwner(path: string, text: string): OwnerRecord | undefined {
  if (/^\0*$/.test(text)) return undefined

  const json = text.slice(0, -9)
  if (json.startsWith('{') && text === withChecksum(json)) return JSON.parse(json) as OwnerRecord

  const advice = 'If no other process uses this directory, remove the file'
  throw new StorageCorruptionError(path, 0, 0, `it does not name the owner of the lock. ${advice}`)
}

/**
 * What the operating system can prove about the owner of a lock. A silent socket only counts if the owner used the same kernel
 * and device as we do, because a socket cannot be reached through another mount even while its owner is running.
 * @param knock tries to connect to the owner's socket.
 */
export async function judgeOwner(
  owner: OwnerRecord,
  here: Viewpoint,
  knock: () => Promise<SocketAnswer>,
): Promise<'alive' | 'gone' | 'unknown'> {
  const isSameMount = owner.kernel === here.kernel && owner.device === here.device
  // The lock file was copied along with its directory. Its owner may be alive, but it owns the original.
  if (isSameMount && owner.inode !== here.inode) return 'gone'

  const answer = owner.hasSocket ? await knock() : undefined
  if (!isSameMount) return 'unknown'
  if (answer === 'connected' || answer === 'unclear') return 'alive'
  if (owner.pidNamespace !== here.pidNamespace) return owner.hasSocket ? 'gone' : 'unknown'

  // macOS also refuses connections when the queue of a paused owner is full, so the process must be gone too.
  const state = threadState(owner)
  return state === 'unknown' && answer === 'missing' ? 'gone' : state
}

/** The state is unknown if some process has the owner's id, but the system does not tell when it started. */
function threadState({ pid, thread, start }: OwnerRecord): 'alive' | 'gone' | 'unknown' {
  try {
    process.kill(pid, 0)
  } catch (error) {
    if (codeOf(error) === 'ESRCH') return 'gone'
  }

  if (start === '') return 'unknown'
  const now = readStartTime(thread)
  if (now !== undefined) return now === start ? 'alive' : 'gone'

  // If the process is visible but the thread is not, the thread has exited.
  return readStartTime(String(pid)) === undefined ? 'unknown' : 'gone'
}

/** The start time of a process or thread, in ticks since the boot; 'exited' for a zombie; undefined if it cannot be read. */
function readStartTime(task: string): string | undefined {
  const stat = task === '' ? '' : orEmpty(() => readFileSync(`/proc/${task}/stat`, 'utf8'))
  // Field 2, the command, may contain spaces. The state and the start time are the 1st and 20th fields after it.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return fields[0] === 'Z' || fields[0] === 'X' ? 'exited' : fields[19]
}

function withChecksum(text: string): string {
  return `${text} ${crc32(text).toString(16).padStart(8, '0')}`
}

function orEmpty(read: () => string): string {
  try {
    return read()
  } catch {
    return ''
  }
}
