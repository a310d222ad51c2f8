import { execFileSync, spawnSync } from 'node:child_process'
import path from 'node:path'
import type { Workload } from './journal.ts'

/** What `checker/main.go` prints for a history. */
export interface Judgement {
  /** The version of Porcupine. */
  readonly Version: string
  /** Keys whose calls are linearizable. */
  readonly Ok: number
  /** Keys whose calls are not. */
  readonly Illegal: readonly string[]
  /** Keys for which the search took too long. */
  readonly Unknown: readonly string[]
  /** The file with Porcupine's picture of the first illegal key, or empty. */
  readonly Picture: string
}

/** Lets Porcupine judge the history in a file. */
export type Checker = (workload: Workload, file: string) => Judgement

/**
 * Builds the checker with Go, which downloads Porcupine the first time.
 * @param folder where the program is put.
 * @returns undefined if Go is not installed or the build fails. Go has printed the reason then.
 */
export function buildChecker(folder: string): Checker | undefined {
  const program = path.join(folder, 'checker')
  const cwd = path.resolve(import.meta.dirname, '../checker')
  if (spawnSync('go', ['build', '-buildvcs=false', '-o', program], { cwd, stdio: 'inherit' }).status !== 0) return undefined

  return (workload, file) => JSON.parse(execFileSync(program, [workload, file], { encoding: 'utf8' })) as Judgement
}
