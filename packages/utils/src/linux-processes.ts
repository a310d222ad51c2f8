import type { LocalProcesses } from './context.ts'

interface Files {
  readFileSync(path: string, encoding: 'utf8'): string
  readlinkSync(path: string): string
  readdirSync(path: string): string[]
}

/** What `/proc` says about a process. */
interface Status {
  readonly parent: number
  readonly group: number
  /** Clock ticks since the machine booted. */
  readonly start: number
  readonly isZombie: boolean
}

/** The processes of this Linux kernel and namespace. Undefined on other systems, and where `/proc` can't be trusted or read. */
export function linuxProcesses(): LocalProcesses | undefined {
  const { process } = globalThis
  if (process?.platform !== 'linux') return undefined

  try {
    const files: Files = process.getBuiltinModule('node:fs')
    // A `/proc` that was mounted in another namespace knows our processes by other ids.
    if (files.readlinkSync('/proc/self') !== String(process.pid)) return undefined

    const bootId = files.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
    const host = process.getBuiltinModule('node:os').hostname()
    // The start time of a process depends on the time namespace of whoever reads it.
    const scope = [bootId, files.readlinkSync('/proc/self/ns/pid'), timeNamespaceOf(files), host].join(' ')

    const { start, group } = statusOf(files, process.pid)
    return { scope, self: `${process.pid} ${start} ${group}`, hasExited: (id) => hasExited(files, id) }
  } catch {
    return undefined
  }
}

function hasExited(files: Files, id: string): boolean {
  const [, pid, start, group] = /^([1-9]\d{0,8}) (\d+) (\d{1,9})$/.exec(id)?.map(Number) ?? []
  if (pid === undefined) return false

  try {
    return isGone(files, pid, start!) && !hasOrphan(files, group!, start!)
  } catch {
    return false
  }
}

function isGone(files: Files, pid: number, start: number): boolean {
  if (!exists(pid)) return true

  const status = statusOf(files, pid)
  return status.start !== start || status.isZombie
}

/** Whether a process group has a member that has lost its parent, and that a process which began at `start` may have started. */
function hasOrphan(files: Files, group: number, start: number): boolean {
  // To `kill`, 0 and -1 don't mean the groups 0 and 1.
  if (group > 1 && !exists(-group)) return false

  const processes = allProcesses(files)
  const members = new Map(processes.entries().filter(([, status]) => status.group === group && !status.isZombie))

  const ownLineage = new Set<number>()
  for (let { pid } = globalThis.process; !ownLineage.has(pid); pid = processes.get(pid)?.parent ?? pid) ownLineage.add(pid)

  // The first process of a container adopts orphans, and is often in their group.
  const isAdopted = (pid: number, { parent }: Status): boolean =>
    (parent === 1 || !members.has(parent)) && !isClusterWorker(files, pid)
  return members.entries().some(([pid, status]) => status.start >= start && !ownLineage.has(pid) && isAdopted(pid, status))
}

/** A worker of `node:cluster` exits with its primary, so it is no orphan. Its own children don't inherit this variable. */
function isClusterWorker(files: Files, pid: number): boolean {
  return `\0${files.readFileSync(`/proc/${pid}/environ`, 'utf8')}`.includes('\0NODE_UNIQUE_ID=')
}

function allProcesses(files: Files): Map<number, Status> {
  const processes = new Map<number, Status>()
  for (const pid of files.readdirSync('/proc').map(Number).filter(Number.isInteger)) {
    try {
      processes.set(pid, statusOf(files, pid))
    } catch (error) {
      // It may have exited since the listing. Any other failure leaves doubt.
      if (exists(pid)) throw error
    }
  }
  return processes
}

/** Asks with a signal of 0, which does nothing, because `/proc` may hide the processes of other users. A group is negative. */
function exists(pid: number): boolean {
  try {
    globalThis.process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as { code?: string }).code !== 'ESRCH'
  }
}

function statusOf(files: Files, pid: number): Status {
  const stat = files.readFileSync(`/proc/${pid}/stat`, 'utf8')

  // The command may contain spaces. After it come the state, the parent and the group, as the 18th field the number of threads,
  // and as the 20th the start.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  const isZombie = fields[0] === 'Z' && fields[17] === '1'
  return { parent: Number(fields[1]), group: Number(fields[2]), start: Number(fields[19]), isZombie }
}

function timeNamespaceOf(files: Files): string {
  try {
    return files.readlinkSync('/proc/self/ns/time')
  } catch {
    // A kernel may be built without them.
    return ''
  }
}
