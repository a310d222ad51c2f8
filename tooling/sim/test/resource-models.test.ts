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
  const [intact, broken] = [await checkWith(), await checkWith(mutant)]
  await intact({ numRuns: 10, endOnFailure: true })
  await expect(broken({ numRuns: 2_000, endOnFailure: true })).rejects.toThrow('Property failed')
}

describe('the model of a value', () => {
  const value = model('resources-atomic/test/value-model.ts', 'behavesAsAVariable')

  it('Z6: notices a conditional write that overlooks a change', () => notices(value, 'Z6'))

  it('Z9: notices a timer that outlives its value', () => notices(value, 'Z9'))
})

describe('the model of an id generator', () => {
  const ids = model('resources-atomic/test/id-model.ts', 'givesNoIdTwice')

  it('Z11: notices blocks that overlap', () => notices(ids, 'Z11-block'))
})

describe('the model of a map', () => {
  const map = model('resources-collections/test/map-model.ts', 'behavesAsAMap')

  it('Z6: notices a conditional write that overlooks a change', () => notices(map, 'Z6'))

  it('Z9: notices a timer that outlives its value', () => notices(map, 'Z9'))

  it('Z11: notices a replacement that ignores the expected value', () => notices(map, 'Z11'))
})

describe('the model of a queue', () => {
  const queue = model('resources-collections/test/queue-model.ts', 'behavesAsAList')

  it('Z2: notices a waiter that outlives its session', () => notices(queue, 'Z2-item'))

  it('Z2: notices an item that is lost with its notification', () => notices(queue, 'Z2-handover'))
})

describe('the model of a lock', () => {
  const lock = model('resources-coordination/test/permit-model.ts', 'lockBehavesAsAList')

  it('Z1: notices tokens that do not ascend', () => notices(lock, 'Z1'))

  it('Z2: notices a lock that goes to a waiter whose session has ended', () => notices(lock, 'Z2'))
})

describe('the model of an election', () => {
  const election = model('resources-coordination/test/election-model.ts', 'electsAsAListDoes')

  it('Z1: notices a leader that is elected out of turn', () => notices(election, 'Z1'))

  it('Z2: notices a leader whose session has ended', () => notices(election, 'Z2'))

  it('Z5: notices the data of a candidate that does not lead', () => notices(election, 'Z5-data'))
})
