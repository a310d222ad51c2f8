import { memoryOf } from '@copycat/state-machine'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { JobRecord } from '../../src/formats/job-records.ts'
import { stepLimits } from '../../src/formats/step-records.ts'
import { JobTable } from '../../src/server/jobs/job-table.ts'
import { StepTable } from '../../src/server/jobs/step-table.ts'

function jobOf(group: string, fields: Pick<JobRecord, 'id' | 'state' | 'position' | 'since'>): JobRecord {
  const spec = { data: '', name: '', group, key: '', traceContext: '', schedule: '' }
  return { ...fields, spec, due: 0, stepBytes: 0, stop: '', error: '', output: '' } as JobRecord
}

const group = fc.constantFrom('', 'g', 'g', 'h')
const state = fc.constantFrom('failed' as const, 'waiting' as const)
const change = fc.record({
  kind: fc.constantFrom('move to the end', 'move to the end', 'move to the front', 'remove', 'rebuild'),
  id: fc.integer({ min: 1, max: 24 }),
  since: fc.nat(9),
  group,
  state,
})

const tables = fc.array(change, { size: 'medium' }).map((changes) => {
  const table = new JobTable(
    new StepTable(
      () => undefined,
      () => stepLimits,
    ),
  )
  for (const [step, { kind, id, ...fields }] of changes.entries()) {
    const position = kind === 'move to the end' ? 1_000 + step : 1_000 - step - 1

    if (kind === 'rebuild') table.rebuild().toArray()
    else if (kind === 'remove' && table.get(id) !== undefined) table.remove(table.get(id)!)
    else table.set(jobOf(fields.group, { id, position, state: fields.state, since: fields.since }))
  }
  return table
})

describe('the table of jobs', () => {
  it('finds every old job, whatever the order of positions and times', () => {
    const property = fc.property(tables, state, group, fc.nat(9), (table, wanted, name, enteredBy) => {
      const old = (jobs: Iterable<JobRecord>) => [...jobs].filter(({ since }) => since <= enteredBy)

      expect(old(table.oldInState(wanted, 0, name, enteredBy))).toEqual(old(table.inState(wanted, 0, false, name)))
    })

    return fc.assert(property)
  })

  it('lists and counts the jobs of small and large groups as a search of all jobs does', () => {
    const property = fc.property(tables, state, fc.constantFrom(0, 990, 1_020), fc.boolean(), (table, wanted, after, reverse) => {
      const ofGroup = (jobs: Iterable<JobRecord>) => [...jobs].filter(({ spec }) => spec.group === 'g')

      expect([...table.inState(wanted, after, reverse, 'g')]).toEqual(ofGroup(table.inState(wanted, after, reverse)))
      expect(table.groups.count('g', wanted)).toBe(ofGroup(table.inState(wanted)).length)
      expect(table.groups.has('g')).toBe(ofGroup([...table.inState('failed'), ...table.inState('waiting')]).length > 0)
    })

    return fc.assert(property)
  })

  it('ranks the groups as a search of all jobs does', () => {
    const property = fc.property(tables, (table) => {
      const failures = (name: string): number => table.groups.count(name, 'failed')
      const failing = ['g', 'h'].filter((name) => failures(name) > 0).sort((a, b) => failures(b) - failures(a))
      const firstJobs = ['g', 'h'].flatMap((name) => table.inState('waiting', 0, false, name).take(1).toArray())
      firstJobs.sort((a, b) => (a.since === b.since ? a.id - b.id : a.since - b.since))

      expect([...table.groupRanks.failing()]).toEqual(failing)
      expect([...table.groupRanks.behind()]).toEqual(firstJobs.map(({ spec }) => spec.group))
    })

    return fc.assert(property)
  })

  it('indexes a group with one job in little more memory than its name takes', () => {
    const { groups } = new JobTable(
      new StepTable(
        () => undefined,
        () => stepLimits,
      ),
    )
    const add = (id: number) => groups.add(jobOf(`g${id}`, { id, position: id, state: 'waiting', since: 0 }))
    const bytes = () => memoryOf(groups)

    const before = bytes()
    add(1)

    expect(bytes() - before).toBeLessThan(100)
  })
})
