import { existsSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { Resource } from '@copycat/core'
import { ReplicatedState } from '@copycat/replicated-state'
import { ResourceManager } from '@copycat/resource-manager'
import type { StateMachine } from '@copycat/state-machine'
import { hashFormat } from '@copycat/state-machine/runtime'
import { CopycatError, silentLogger, SystemContext } from '@copycat/utils'
import type { BlockKind } from '@copycat/raft-types'
import { expect } from 'vitest'

/** A log entry in a file: its kind, its logged time, and its body in base64. The first entry has the index 1. */
export type StoredEntry = `${BlockKind} ${number} ${string}`

/** A log with the leader's hashes, as a release wrote it. */
export interface StoredLog {
  readonly hashFormat: number
  readonly entries: readonly StoredEntry[]
}

/** The type under which a log creates its resource. */
export const loggedType = 'logged'

const advice =
  'Members stop if they cannot reproduce a logged hash. If a release wrote such logs, undo the change, introduce it '
  + 'with a new revision (for new behaviour), or raise `hashFormat` (if the same state only hashes differently). Then, or if '
  + 'no release has this resource, record the log again with `pnpm update-golden` at the root.'

/** The file with the log of a state machine, in the `golden` folder next to the running test. */
export function logFileOf(create: () => StateMachine): string {
  return path.join(expect.getState().testPath!, '../golden/logs', `${create().constructor.name}.json`)
}

/** The replicated state of a member that runs one resource. */
export function memberOf(create: () => StateMachine): ReplicatedState {
  const type = Object.assign(class extends Resource {}, { type: loggedType, stateMachine: create })
  return new ReplicatedState(new ResourceManager([type]), { memberId: 1, context: new SystemContext(), logger: silentLogger })
}

export function applyEntry(state: ReplicatedState, entry: StoredEntry): void {
  const [kind, time, body] = entry.split(' ') as [BlockKind, string, string]
  const bytes = new Uint8Array(Buffer.from(body, 'base64'))
  state.turn.begin()
  state.apply({ kind, firstIndex: state.lastApplied + 1, count: 1, term: 1, time: Number(time), body: bytes, bodyCrc: 0 })
}

/**
 * Replays the checked-in log of a state machine, and so checks every hash in it.
 * @param restartEvery entries after which the member restarts from a snapshot, which also passivates an idle resource.
 */
export function replayCheckedInLog(create: () => StateMachine, restartEvery: number = Infinity): void {
  const file = logFileOf(create)

  if (!existsSync(file)) throw new Error(`${file} is missing. Record it with \`pnpm update-golden\` at the root.`)

  const log = JSON.parse(readFileSync(file, 'utf8')) as StoredLog
  if (log.hashFormat !== hashFormat) throw new Error(`${file} has an old hash format. Run \`pnpm update-golden\` at the root.`)

  let state = memberOf(create)
  for (const entry of log.entries) {
    try {
      applyEntry(state, entry)
    } catch (cause) {
      const problem = CopycatError.is(cause, 'COPYCAT_DIVERGED') ? 'computes another hash' : 'fails'
      throw new Error(`This code ${problem} at entry ${state.lastApplied + 1} of ${file}. ${advice}`, { cause })
    }
    if (state.lastApplied % restartEvery !== 0) continue

    const chunks = [...state.snapshot()]
    state = memberOf(create)
    state.install(chunks)
  }

  expect(state.hashes.verifiedAt).toBeGreaterThanOrEqual(log.entries.length - 1)
}
