import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmdirSync, rmSync, statfsSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** Sizes of the disks. Each member has a disk of its own. */
export interface CappedDisksOptions {
  /** Bytes of the disk of each member. */
  readonly bytes: readonly number[]
  /** Files and folders that each disk takes. */
  readonly files: number
}

/** Mounts a file system in memory for each member, says so, and waits until its standard input ends. */
const script = `
set -e
folder=$1 files=$2
shift 2
mount -t tmpfs -o size=64k tmpfs "$folder"
id=0
for bytes; do
  id=$((id + 1))
  mkdir "$folder/$id"
  mount -t tmpfs -o "size=$bytes,nr_inodes=$files" tmpfs "$folder/$id"
done
echo mounted
exec cat
`

/** As another user than root, the process that mounts is root only in a namespace of its own. */
const unshare = ['--mount', ...(process.getuid?.() === 0 ? [] : ['--user', '--map-root-user']), 'sh', '-c']

/** Why this machine has no {@link CappedDisks}; undefined: it has. */
export function lackOfCappedDisks(): string | undefined {
  if (process.platform !== 'linux') return 'only Linux mounts file systems for a single process'
  const { error, status, stderr } = spawnSync('unshare', [...unshare, 'mount -t tmpfs tmpfs /tmp'], { encoding: 'utf8' })
  return error?.message ?? (status === 0 ? undefined : stderr.trim())
}

/**
 * Small disks in memory. They are mounted in a namespace of their own, so only a path through the process that has mounted them
 * leads there. They are gone when this process or that one ends, whatever way it ends.
 */
export class CappedDisks {
  /** The folder of the disks. Each one is mounted at the id of its member: 1, 2, 3, … */
  readonly directory: string
  private readonly mountPoint: string
  private readonly mounter: ChildProcess

  private constructor(mountPoint: string, mounter: ChildProcess) {
    this.directory = `/proc/${mounter.pid!}/root${mountPoint}`
    this.mountPoint = mountPoint
    this.mounter = mounter
  }

  static async mount({ bytes, files }: CappedDisksOptions): Promise<CappedDisks> {
    const mountPoint = mkdtempSync(join(tmpdir(), 'copycat-disks-'))
    const values = [mountPoint, files, ...bytes].map(String)
    const mounter = spawn('unshare', [...unshare, script, 'sh', ...values], { stdio: ['pipe', 'pipe', 'inherit'] })
    await new Promise<void>((resolve, reject) => {
      mounter.once('error', reject)
      mounter.once('exit', (code) => reject(new Error(`the disks could not be mounted: ${code}`)))
      mounter.stdout.once('data', () => resolve())
    })

    return new CappedDisks(mountPoint, mounter)
  }

  /** Another program takes the space of a member's disk to the last byte, or makes empty files to the last one. */
  fill(id: number, last: 'byte' | 'file'): void {
    const path = join(this.directory, String(id), 'foreign')

    // A page at a time, so that not a single one is left.
    const page = new Uint8Array(last === 'byte' ? 4096 : 0)
    const name = (number: number): string => (last === 'byte' ? path : `${path}-${number}`)
    for (let number = 1; hasRoomFor(() => writeFileSync(name(number), page, { flag: 'a' })); number++);
  }

  /** The other program removes its files. */
  clear(id: number): void {
    const directory = join(this.directory, String(id))
    for (const name of readdirSync(directory)) if (name.startsWith('foreign')) rmSync(join(directory, name))
  }

  /** What the disk of a member has left. */
  free(id: number): { readonly bytes: number; readonly files: number } {
    const { bavail, frsize, ffree } = statfsSync(join(this.directory, String(id)))
    return { bytes: bavail * frsize, files: ffree }
  }

  /** The files that a member holds as its reserve, with their sizes in bytes. */
  reserve(id: number): Readonly<Record<string, number>> {
    const directory = join(this.directory, String(id))
    const names = readdirSync(directory).filter((name) => name.startsWith('reserve-'))
    return Object.fromEntries(names.map((name) => [name, statSync(join(directory, name)).size]))
  }

  /** Call it when no process uses the disks any more. */
  async unmount(): Promise<void> {
    const ended = new Promise((resolve) => this.mounter.once('exit', resolve))
    this.mounter.stdin!.end()
    await ended
    rmdirSync(this.mountPoint)
  }
}

function hasRoomFor(write: () => void): boolean {
  try {
    write()
    return true
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOSPC') return false
    throw error
  }
}
