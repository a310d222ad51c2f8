import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import path from 'node:path'
import { runCount } from '@copycat-tooling/vitest-config/runs'
import { updatesGolden } from '@copycat-tooling/vitest-config/golden'
import { HeapBuffer } from '@copycat/buffer'
import { ManagerTag, writeOperationHeader } from '@copycat/core/internal'
import { type StateMachineSuiteOptions, testStateMachine as testContract } from '@copycat/executor/conformance'
import { Query, writeOperation } from '@copycat/protocol'
import { encodeControlRecord, encodeSessionRecord } from '@copycat/replicated-state'
import { Serializer } from '@copycat/serializer'
import { hashFormat } from '@copycat/state-machine/runtime'
import type { SessionId } from '@copycat/utils'
import type { BlockKind } from '@copycat/raft-types'
import { SeededRandom } from '@copycat/utils/testing'
import { it } from 'vitest'
import {
  applyEntry,
  commandRecord,
  loggedType,
  logFileOf,
  memberOf,
  revisionOf,
  type StoredEntry,
  type StoredLog,
} from './checked-in-log.ts'

/** The length of a recorded log, and the distance between its hashes. */
const entryCount = 300
const hashEvery = 6

/**
 * The conformance suite, for a built-in resource. `describeFormats` replays a log of its random operations, which this function
 * records under `UPDATE_GOLDEN=1` if there is none for the current revision and hash format.
 */
export function testStateMachine(options: StateMachineSuiteOptions): void {
  testContract({ ...options, logs: runCount(options.logs ?? 50), entries: runCount(options.entries ?? 100) })
  if (!updatesGolden) return
  it('adds its golden log', () => {
    const file = logFileOf(options.create)
    if (existsSync(file)) return

    mkdirSync(path.dirname(file), { recursive: true })
    writeFileSync(file, `${JSON.stringify(recordLog(options), undefined, 2)}\n`)
  })
}

/** Acts as a leader whose clients come and go, and send random commands to one resource. The result is the same in every run. */
function recordLog({ create, operation, serializer = new Serializer() }: StateMachineSuiteOptions): StoredLog {
  const revision = revisionOf(create)
  const state = memberOf(create, revision)
  const random = SeededRandom.of(1)
  const entries: StoredEntry[] = []

  /** The last sequence number of each open session. */
  const sessions = new Map<SessionId, number>()
  let time = 1_000_000
  const append = (kind: BlockKind, body: Uint8Array): void => {
    time += random.chance(0.05) ? random.integer(2_000) : random.integer(20)
    entries.push(`${kind} ${time} ${Buffer.from(body).toString('base64')}`)
    applyEntry(state, entries.at(-1)!)
  }

  const register = (): void => {
    const client = new Uint8Array(16).fill(entries.length)
    const origin = { account: '', name: '', address: '' }
    append('session', encodeSessionRecord({ kind: 'register', client, timeout: 5_000, replaces: 0, origin }))
    sessions.set(state.lastApplied, 0)
  }

  const submit = (session: SessionId, write: (out: HeapBuffer) => unknown): void => {
    const sequence = sessions.get(session)! + 1
    sessions.set(session, sequence)

    const out = HeapBuffer.allocate()
    write(out)
    append('commands', commandRecord(session, sequence, out.flip().readBytes(out.remaining)))
  }

  register()
  submit(1, (out) => out.writeUint8(ManagerTag.create).writeString('/it').writeString(loggedType))

  const resource = state.lastApplied
  while (entries.length < entryCount) {
    const index = entries.length + 1
    if (index % hashEvery === 0)
      append('control', encodeControlRecord({ kind: 'stateHash', format: hashFormat, hashes: [state.hash()] }))
    else if (sessions.size < 3) register()
    else {
      const session = random.pick([...sessions.keys()])
      const next = operation(random, index)
      if (next instanceof Query) continue

      if (random.chance(0.03)) {
        append('session', encodeSessionRecord({ kind: 'unregister', session }))
        sessions.delete(session)
      } else
        submit(session, (out) => {
          writeOperationHeader(out, ManagerTag.command, resource)
          writeOperation(next, out, serializer)
        })
    }
  }
  return { hashFormat, revision, entries }
}
