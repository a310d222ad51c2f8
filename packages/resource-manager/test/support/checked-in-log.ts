import { existsSync, readdirSync, readFileSync } from 'node:fs'
import path from 'node:path'
import { replayAdvice } from '@copycat-tooling/vitest-config/golden'
import { Resource } from '@copycat/core'
import { StateMachineExecutor } from '@copycat/executor'
import { finishRecord, recordHeaderBytes, writeRecordHeader } from '@copycat/protocol/wire'
import { ReplicatedState } from '@copycat/replicated-state'
import { ResourceManager } from '@copycat/resource-manager'
import type { StateMachine } from '@copycat/state-machine'
import { capabilitiesAt, hashFormat } from '@copycat/state-machine/runtime'
import { CopycatError, type SessionId, silentLogger, SystemContext } from '@copycat/utils'
import type { BlockKind } from '@copycat/raft-types'
import { expect } from 'vitest'

/** A log entry in a file: its kind, its logged time, and its body in base64. The first entry has the index 1. */
export type StoredEntry = `${BlockKind} ${number} ${string}`

/** A log with the leader's hashes, as a release wrote it. */
export interface StoredLog {
  readonly hashFormat: number
  /** The revision of the state machine. A log that names none has revision 1. */
  readonly revision?: number
  readonly entries: readonly StoredEntry[]
}

/** The type under which a log creates its resource. */
export const loggedType = 'logged'

/** The newest revision that the code of a state machine has. */
export function revisionOf(create: () => StateMachine): number {
  return new StateMachineExecutor(create()).revision
}

/** The file for the log that the current code of a state machine writes, in the `golden` folder next to the running test. */
export function logFileOf(create: () => StateMachine): string {
  const revision = revisionOf(create)
  const suffix = revision === 1 && hashFormat === 1 ? '' : `.revision-${revision}.hash-${hashFormat}`
  return path.join(expect.getState().testPath!, '../golden/logs', `${create().constructor.name}${suffix}.json`)
}

/** The replicated state of a member that runs one resource at this revision. */
export function memberOf(create: () => StateMachine, revision: number): ReplicatedState {
  // These logs have no entry that activates a revision, and without one a member would run its newest.
  class Manager extends ResourceManager {
    override activate(): void {
      super.activate(new Map([[loggedType, capabilitiesAt(revision, this.capabilities.get(loggedType)!)]]))
    }
  }

  const type = Object.assign(class extends Resource {}, { type: loggedType, stateMachine: create })
  return new ReplicatedState(new Manager([type]), { memberId: 1, context: new SystemContext(), logger: silentLogger })
}

/** The body of an entry with one command. */
export function commandRecord(session: SessionId, sequence: number, payload: Uint8Array, acknowledged?: number): Uint8Array {
  const acknowledgementBytes = acknowledged === undefined ? 0 : 8
  const bytes = new Uint8Array(recordHeaderBytes + acknowledgementBytes + payload.length)
  const view = new DataView(bytes.buffer)

  bytes.set(payload, writeRecordHeader(view, 0, session, sequence, acknowledged))
  finishRecord(view, 0, bytes.length)
  return bytes
}

export function applyEntry(state: ReplicatedState, entry: StoredEntry): void {
  const [kind, time, body] = entry.split(' ') as [BlockKind, string, string]
  const bytes = new Uint8Array(Buffer.from(body, 'base64'))
  state.turn.begin()
  state.apply({ kind, firstIndex: state.lastApplied + 1, count: 1, term: 1, time: Number(time), body: bytes, bodyCrc: 0 })
}

/**
 * Replays the checked-in logs of a state machine, each at its own revision, and so checks every hash in them.
 * @param restartEvery entries after which the member restarts from a snapshot, which also passivates an idle resource.
 */
export function replayCheckedInLogs(create: () => StateMachine, restartEvery: number = Infinity): void {
  const current = logFileOf(create)
  const folder = path.dirname(current)
  const names = existsSync(folder) ? readdirSync(folder) : []
  const files = names.filter((name) => name.startsWith(`${create().constructor.name}.`)).map((name) => path.join(folder, name))

  for (const file of files) replayLog(file, create, restartEvery)

  // Members skip the hashes of other formats.
  const hasComparedHashes = files.some((file) => readLog(file).hashFormat === hashFormat)
  if (!hasComparedHashes) throw new Error(`${current} is missing. Add it with \`pnpm update-golden\` at the root.`)
}

function readLog(file: string): StoredLog {
  return JSON.parse(readFileSync(file, 'utf8')) as StoredLog
}

function replayLog(file: string, create: () => StateMachine, restartEvery: number): void {
  const log = readLog(file)
  const { revision = 1 } = log

  let state = memberOf(create, revision)
  for (const entry of log.entries) {
    try {
      applyEntry(state, entry)
    } catch (cause) {
      const problem = CopycatError.is(cause, 'COPYCAT_DIVERGED') ? 'computes another hash' : 'fails'
      throw new Error(`This code ${problem} at entry ${state.lastApplied + 1} of ${file}. ${replayAdvice}`, { cause })
    }
    if (state.lastApplied % restartEvery !== 0) continue

    const chunks = [...state.snapshot()]
    state = memberOf(create, revision)
    state.install(chunks)
  }

  expect(state.hashes.verifiedAt).toBeGreaterThanOrEqual(log.entries.length - 1)
}
