import { capabilitiesAt } from '@copycat/state-machine/runtime'
import { describe, expect, it } from 'vitest'
import { describeMissingTypes, type MemberCode, nextActive } from '../../src/upgrades/common-capabilities.ts'

function member(id: number, ...types: string[]): MemberCode {
  const code = new Map(types.map((type) => [type, { revision: 1, operations: new Map<string, number>() }]))
  return { id, code, isConnected: true, isOutdated: false }
}

it('reports all types that the same members lack in one sentence', () => {
  const members = [member(1, 'a/1', 'b/1', 'c/1', 'd/1'), member(2, 'a/1', 'b/1', 'c/1'), member(3, 'a/1')]

  expect(describeMissingTypes(members)).toEqual([
    'the types b/1, c/1 are not in the `resources` of member 3, so no such resource can be created yet',
    'the type d/1 is not in the `resources` of member 2 and member 3, so no such resource can be created yet',
  ])
})

describe('a built-in type', () => {
  const typeWith = (...since: number[]) => ({
    revision: Math.max(...since),
    operations: new Map(since.map((each) => [`since ${each}`, each])),
  })
  const code = new Map([
    ['copycat', { revision: 3, operations: new Map<string, number>() }],
    ['queue', typeWith(1, 2, 3)],
    ['lock', typeWith(1, 3)],
    ['own', typeWith(1, 2)],
  ])
  const running: MemberCode = { id: 1, code, isConnected: true, isOutdated: false }
  const isBuiltIn = (type: string) => type !== 'own'

  /** The revisions that a leader activates, and the number of operations of the queue. */
  function activate(before: Record<string, number>, members: MemberCode[], copycat?: number) {
    const active = new Map(Object.entries(before).map(([type, revision]) => [type, capabilitiesAt(revision, code.get(type)!)]))
    const due = copycat === undefined ? [] : [{ type: 'copycat', revision: copycat, waitingFor: '' }]
    const next = nextActive(active, members, due, isBuiltIn)

    const revisions = Object.fromEntries(next.entries().map(([type, { revision }]) => [type, revision]))
    return { ...revisions, operations: next.get('queue')!.operations.size }
  }

  it.each<[string, MemberCode[]]>([
    ['all members list it', []],
    ['a member is down', [{ id: 2, code: undefined, isConnected: false, isOutdated: false }]],
    ['a member does not list it yet', [{ ...running, id: 2, code: new Map([...code].slice(0, 1)) }]],
  ])('that has missed the switch catches up with Copycat at once, and gets no revision that it has skipped: %s', (_, others) => {
    const revisions = activate({ copycat: 2, queue: 1, lock: 1, own: 1 }, [running, ...others])

    expect(revisions).toEqual({ copycat: 2, queue: 2, lock: 1, own: 1, operations: 2 })
  })

  it('that is new starts at the revision of Copycat, so that the cluster can still roll back', () => {
    expect(activate({ copycat: 2 }, [running])).toEqual({ copycat: 2, queue: 2, lock: 1, own: 2, operations: 2 })
  })

  it('starts with Copycat at the revision of the older release in a new cluster of two releases', () => {
    const older = new Map(code.entries().map(([type, offer]) => [type, capabilitiesAt(type === 'lock' ? 1 : 2, offer)]))

    const revisions = activate({}, [running, { ...running, id: 2, code: older }])

    expect(revisions).toEqual({ copycat: 2, queue: 2, lock: 1, own: 2, operations: 2 })
  })

  it('switches in the same entry as Copycat', () => {
    const revisions = activate({ copycat: 1, queue: 1, lock: 1, own: 1 }, [running], 3)

    expect(revisions).toEqual({ copycat: 3, queue: 3, lock: 3, own: 1, operations: 3 })
  })

  it('starts at the newest revision in a new cluster', () => {
    expect(activate({}, [running])).toEqual({ copycat: 3, queue: 3, lock: 3, own: 2, operations: 3 })
  })
})
