import { readFileSync, writeFileSync } from 'node:fs'
import { faultClasses, stagedFaultClasses } from '../simulator/index.ts'
import type { Case } from './shrink-case.ts'

/** Writes a case as JSON, together with `more` about it. */
export function writeCase(file: string, written: Case, more: Readonly<Record<string, unknown>>): void {
  writeFileSync(file, `${JSON.stringify({ ...written, ...more }, undefined, 2)}\n`)
}

/**
 * Reads a case that {@link writeCase} has written.
 * @throws {Error} whose message names the file and what is wrong with it.
 */
export function readCase(file: string): Case {
  const { options, plan, mutant } = JSON.parse(readFileSync(file, 'utf8')) as Partial<Case>
  if (typeof options !== 'object' || !Number.isSafeInteger(options.seed) || !Array.isArray(plan))
    throw new Error(`${file} holds no case: it needs options and a plan`)

  const known: readonly string[] = [...faultClasses, ...stagedFaultClasses]
  for (const { fault } of plan as Case['plan'])
    if (!known.includes(fault)) throw new Error(`${file}: there is no class of faults '${fault}'`)
  return { options, plan: plan as Case['plan'], ...(mutant === undefined ? {} : { mutant }) }
}
