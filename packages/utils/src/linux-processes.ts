import type { LocalProcesses } from './context.ts'

interface Files {
  readFileSync(path: string, encoding: 'utf8'): string
  readlinkSync(path: string): string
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

    return { scope, self: `${process.pid} ${statusOf(files, process.pid).start}`, hasExited: (id) => hasExited(files, id) }
  } catch {
    return undefined
  }
}

function hasExited(files: Files, id: string): boolean {
  const [, pid, start] = /^([1-9]\d{0,8}) (\d+)$/.exec(id) ?? []
  if (pid === undefined) return false

  try {
    // Ask with a signal of 0, which does nothing, because `/proc` may hide the processes of other users.
    globalThis.process.kill(Number(pid), 0)
  } catch (error) {
    if ((error as { code?: string }).code === 'ESRCH') return true
  }

  try {
    const status = statusOf(files, Number(pid))
    return status.start !== start || status.isZombie
  } catch {
    return false
  }
}

function statusOf(files: Files, pid: number): { start: string; isZombie: boolean } {
  const stat = files.readFileSync(`/proc/${pid}/stat`, 'utf8')

  // The command may contain spaces. After it come the state, as the 18th field the number of threads, and as the 20th the start.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return { start: fields[19]!, isZombie: fields[0] === 'Z' && fields[17] === '1' }
}

function timeNamespaceOf(files: Files): string {
  try {
    return files.readlinkSync('/proc/self/ns/time')
  } catch {
    // A kernel may be built without them.
    return ''
  }
}
