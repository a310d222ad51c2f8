import { noAlarms } from '@copycat/replicated-state/test/white-box'
import type { QuotaAlarms } from '@copycat/replicated-state'
import type { MemoryAccount } from '@copycat/state-machine/runtime'
import { describe, expect, it } from 'vitest'
import { type MemoryUsage, ResourceSizes } from '../../src/quotas/resource-sizes.ts'

/** A member with a quota of 1,000 bytes. It applies each alarm before its next count. */
class Member {
  alarms: QuotaAlarms = noAlarms
  use: MemoryUsage = { usedBytes: 0, quotaBytes: 1_000 }
  isLeader = true
  readonly accounts: MemoryAccount[] = []
  readonly sizes = new ResourceSizes((id) => this.accounts[id])

  /** Measures resources 0, 1, ... at these sizes. Returns the ids of those with an alarm, and 'all' for the cluster-wide one. */
  count(...bytes: readonly number[]): (number | 'all')[] {
    const count = this.sizes.beginCount(1_000, this.alarms, this.isLeader)
    bytes.forEach((size, id) => {
      this.accounts[id] ??= { id, path: `/${id}`, sizeBytes: 0, markBytes: 0 }
      count.visit(this.accounts[id], size)
    })

    this.use = { ...this.use, usedBytes: bytes.reduce((sum, each) => sum + each) }
    count.finish(this.use.usedBytes)
    this.alarms = this.sizes.evaluate(this.alarms, this.use, false)

    return [...this.alarms.resources, ...(this.alarms.isMemoryFull ? (['all'] as const) : [])]
  }
}

const reserveOf = (resource: number) => ({ resource, mayUseReserve: true })

describe('the alarm of resources that evict', () => {
  /** Resource 0 is an ordinary one, and the next three evict. */
  function withLimiters(): Member {
    const member = new Member()
    for (const id of [1, 2, 3]) member.accounts[id] = { id, path: `/${id}`, sizeBytes: 0, markBytes: 0, evictsOverQuota: true }
    return member
  }

  it.each([
    ['not up to a tenth of the quota', [500, 90, 5, 5], []],
    ['beyond that, for those above an equal part', [500, 91, 5, 5], [1]],
    ['for several at once', [0, 60, 40, 30], [1, 2]],
    ['beyond 15 %, for all of them', [0, 140, 10, 1], [1, 2, 3]],
  ])('begins %s', (_, bytes, alarmed) => expect(withLimiters().count(...bytes)).toEqual(alarmed))

  it('ends only well below the share', () => {
    const member = withLimiters()

    expect(member.count(0, 101)).toEqual([1])
    expect(member.count(0, 81)).toEqual([1])
    expect(member.count(0, 80)).toEqual([])
    expect(member.count(0, 99)).toEqual([])
  })

  it('refuses nothing until memory is low, and then leaves the usual reserve', () => {
    const member = withLimiters()
    const hasReserve = (...bytes: number[]): boolean => {
      member.count(...bytes)
      return member.sizes.hasOwnReserve(reserveOf(1), member.use)
    }

    expect(hasReserve(0, 101)).toBe(true)
    expect(hasReserve(0, 101)).toBe(true)
    expect(hasReserve(0, 140)).toBe(true)
    expect(hasReserve(700, 140)).toBe(true)
    expect(hasReserve(700, 160)).toBe(true)
    expect(hasReserve(700, 161)).toBe(false)
  })
})

describe('the alarm of a resource', () => {
  it('begins when it has grown by more than is left, and spares a larger one that has not grown', () => {
    const member = new Member()

    expect(member.count(700, 90)).toEqual([])
    expect(member.count(700, 169)).toEqual([])
    expect(member.count(700, 171)).toEqual([1])
  })

  it('ends below 80 %, at half its level, and with the resource', () => {
    const alarmed = (): Member => {
      const member = new Member()
      for (const bytes of [90, 180, 200]) member.count(700, bytes)
      return member
    }

    expect(alarmed().count(610, 190)).toEqual([1])
    expect(alarmed().count(609, 190)).toEqual([])
    expect(alarmed().count(740, 100)).toEqual([1])
    expect(alarmed().count(740, 99)).toEqual([])

    const member = alarmed()
    member.accounts.pop()
    expect(member.count(810)).toEqual([])
  })

  it('leaves a reserve of 2 % above its level', () => {
    const member = new Member()
    const hasReserve = (bytes: number): boolean => {
      member.count(700, bytes)
      return member.sizes.hasOwnReserve(reserveOf(1), member.use)
    }

    expect([90, 180, 205, 225, 226].map(hasReserve)).toEqual([true, true, true, true, false])
  })

  it('is not raised for what a member has applied between two counts before it led', () => {
    const member = new Member()
    member.isLeader = false

    member.count(0, 0)
    member.isLeader = true

    expect(member.count(700, 150)).toEqual([])
    expect(member.count(700, 201)).toEqual([1])
  })

  it('goes on under a new leader, which has not seen the growth', () => {
    const member = new Member()
    member.alarms = { ...noAlarms, resources: new Set([1]) }

    expect(member.count(700, 180)).toEqual([1])
  })
})

it('the cluster-wide alarm begins at 95 %, leaves a reserve of 2 %, and ends below 93 %', () => {
  const member = new Member()
  const smallResources = Array.from({ length: 100 }, () => 5)
  const resizeTo = (total: number) => ({
    hasAlarm: member.count(total - 500, ...smallResources).includes('all'),
    hasReserve: member.sizes.hasCommonReserve(reserveOf(1), member.use),
  })

  expect(resizeTo(949)).toEqual({ hasAlarm: false, hasReserve: true })
  for (const total of [950, 955, 975]) expect(resizeTo(total)).toEqual({ hasAlarm: true, hasReserve: true })
  expect(resizeTo(976)).toEqual({ hasAlarm: true, hasReserve: false })
  expect(resizeTo(930)).toEqual({ hasAlarm: true, hasReserve: true })
  expect(resizeTo(929)).toEqual({ hasAlarm: false, hasReserve: true })
})

it('the reserve of a reader ends 2 % above the mark, and at 90 %', () => {
  const member = new Member()
  const hasReserve = (other: number, own: number): boolean => {
    member.count(other, own)
    return member.sizes.hasReaderReserve(reserveOf(1), member.use)
  }

  member.count(700, 90)

  expect(hasReserve(700, 109)).toBe(true)
  expect(hasReserve(700, 110)).toBe(false)
  expect(hasReserve(809, 90)).toBe(true)
  expect(hasReserve(810, 90)).toBe(false)
  expect(member.sizes.hasReaderReserve({ resource: 0, mayUseReserve: false }, { ...member.use, usedBytes: 800 })).toBe(false)
})
