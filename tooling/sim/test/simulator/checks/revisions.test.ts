import type { Block } from '@copycat/raft-types'
import { encodeControlRecord } from '@copycat/replicated-state'
import { copycatCode } from '@copycat/state-machine/runtime'
import { describe, expect, it } from 'vitest'
import { earlyUpgrade } from '../../../src/simulator/checks/revisions.ts'
import type { ServerView } from '../../../src/simulator/checks/server-view.ts'

/** The verdict on an updated leader that logs these revisions, while member 2 has never been updated. */
function verdictOn(revisions: Record<string, number>, hadNewLibrary = true): string | undefined {
  const active = new Map(Object.entries(revisions).map(([type, revision]) => [type, { revision, operations: new Map() }]))
  const block = { kind: 'control', firstIndex: 7, body: encodeControlRecord({ kind: 'capabilities', active }) } as Block

  const core = { id: 1, role: 'leader', configuration: { servers: [{ id: 2, role: 'voter' }] } }
  const leader = { core, server: { release: 2, process: { clock: { monotonic: () => 0 } } } } as unknown as ServerView
  const old = { server: { wasUpdated: false, hadNewLibrary } } as ServerView

  return earlyUpgrade(leader, [block], () => old)
}

describe('earlyUpgrade', () => {
  it("reports the ledger's new revision while a member lacks it", () => {
    expect(verdictOn({ ledger: 2, map: 1 })).toMatch('voter 2 has never had it')
  })

  it.each(['map', 'copycat'])('reports the newest revision of %s while a member has the old library', (type) => {
    expect(verdictOn({ [type]: copycatCode.revision }, false)).toMatch('voter 2 has never had it')
  })

  it('accepts the newest revision of a built-in type if all members have the new library', () => {
    expect(verdictOn({ ledger: 1, map: copycatCode.revision })).toBeUndefined()
  })
})
