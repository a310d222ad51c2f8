// @module-tag heavy
import path from 'node:path'
import { describe, expect, it } from 'vitest'
import { importBundle } from '../src/jobs/bundle.ts'

type Check = (parameters: { readonly numRuns: number; readonly endOnFailure: boolean }) => Promise<void>

/** A model that the tests of a resource compare with it. @returns what runs the comparison on the sources with a mutant. */
function model(file: string, check: string): (mutant?: string) => Promise<Check> {
  const entry = path.resolve(import.meta.dirname, '../../../packages', file)
  return async (mutant) => (await importBundle<Readonly<Record<string, Check>>>(entry, { mutant }))[check]!
}

async function notices(checkWith: (mutant?: string) => Promise<Check>, mutant: string): Promise<void> {
  const intact = await checkWith()
  const broken = await checkWith(mutant)

  await intact({ numRuns: 10, endOnFailure: true })

  await expect(broken({ numRuns: 2_000, endOnFailure: true })).rejects.toThrow('Property failed')
}

describe('the model of a value', () => {
  const value = model('resources-atomic/test/value-model.ts', 'behavesAsAVariable')

  it('notices a conditional write that overlooks a change (Z6)', () => notices(value, 'Z6'))

  it('notices a timer that outlives its value (Z9)', () => notices(value, 'Z9'))
})

describe('the model of an id generator', () => {
  const ids = model('resources-atomic/test/id-model.ts', 'givesNoIdTwice')

  it('notices blocks that overlap (Z11)', () => notices(ids, 'Z11-block'))
})

describe('the model of a map', () => {
  const map = model('resources-collections/test/map-model.ts', 'behavesAsAMap')

  it('notices a conditional write that overlooks a change (Z6)', () => notices(map, 'Z6'))

  it('notices a timer that outlives its value (Z9)', () => notices(map, 'Z9'))

  it('notices a replacement that ignores the expected value (Z11)', () => notices(map, 'Z11'))
})

describe('the model of a queue', () => {
  const queue = model('resources-collections/test/queue-model.ts', 'behavesAsAList')

  it('notices a waiter that outlives its session (Z2)', () => notices(queue, 'Z2-item'))

  it('notices an item that is lost with its notification (Z2)', () => notices(queue, 'Z2-handover'))
})

describe('the model of a lock', () => {
  const lock = model('resources-coordination/test/permit-model.ts', 'lockBehavesAsAList')

  it('notices tokens that do not ascend (Z1)', () => notices(lock, 'Z1'))

  it('notices a lock that goes to a waiter whose session has ended (Z2)', () => notices(lock, 'Z2'))
})

describe('the model of an election', () => {
  const election = model('resources-coordination/test/election-model.ts', 'electsAsAListDoes')

  it('notices a leader that is elected out of turn (Z1)', () => notices(election, 'Z1'))

  it('notices a leader whose session has ended (Z2)', () => notices(election, 'Z2'))

  it('notices the data of a candidate that does not lead (Z5)', () => notices(election, 'Z5-data'))
})
