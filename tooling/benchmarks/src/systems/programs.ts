import { type ChildProcess, execFile, execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { accessSync, constants } from 'node:fs'
import { readFile } from 'node:fs/promises'
import path from 'node:path'

/** CPU time in `/proc` has this unit on all machines. */
const ticksPerSecond = 100

/** Where a program is installed, if it is on the PATH. */
export function findProgram(name: string): string | undefined {
  for (const directory of (process.env['PATH'] ?? '').split(path.delimiter)) {
    const candidate = path.join(directory, name)
    try {
      accessSync(candidate, constants.X_OK)
      return candidate
    } catch {
      // It is not in this directory.
    }
  }
  return undefined
}

/** Seconds of processor time that a process has used. */
export async function cpuOf({ pid }: ChildProcess): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8')

  // The program's name in field 2 may hold spaces; user and system time are fields 14 and 15.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  return (Number(fields[11]) + Number(fields[12])) / ticksPerSecond
}

/** Bytes of memory that a process occupies. */
export async function memoryOf(pid: number): Promise<number> {
  return Number(/VmRSS:\s+(\d+) kB/.exec(await readFile(`/proc/${pid}/status`, 'utf8'))![1]) * 1024
}

/** The first number of a version, such as 3.4.23, in what a program prints. */
export function versionOf(program: string, args: readonly string[]): string {
  return /\d+\.\d+(?:\.\d+)?/.exec(execFileSync(program, args, { encoding: 'utf8' }))?.[0] ?? 'of an unknown version'
}

/** Whether a program exits with 0. */
export function succeeds(program: string, args: readonly string[]): Promise<boolean> {
  return new Promise((resolve) => void execFile(program, args, (error) => resolve(error === null)))
}

/** Ends a process, and waits until it is gone. */
export async function kill(child: ChildProcess, signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
  if (child.pid === undefined || child.exitCode !== null || child.signalCode !== null) return

  const ended = once(child, 'exit')
  child.kill(signal)
  await ended
}
