import { Serializer } from '@copycat/serializer'
import { expect, it } from 'vitest'
import { withPredecessor } from '../../src/client/step-errors.ts'
import { StepReplay, type StoredOutcome } from '../../src/client/step-replay.ts'
import { limits } from '../../src/formats/fields.ts'
import { type Step, wakeUpStep } from '../../src/formats/job-records.ts'

const reserve: Step = { name: 'reserve', value: 'v', next: '' }
const charge: Step = { name: 'charge', value: 'e', next: 'invoice' }
const error = new Error('declined')

function replayOf(...stored: Step[]): StepReplay {
  return new StepReplay({ description: 'job 1' }, new Serializer(), stored)
}

it.each([
  ['reserve', { kind: 'return', stored: reserve, position: 0 }],
  ['charge', { kind: 'throw', stored: charge, position: 1 }],
  ['invoice', { kind: 'run' }],
])('decides about the step %s by what is stored', (name, decision) => {
  expect(replayOf(reserve, charge).decide(name)).toEqual(decision)
})

it.each([
  ['', ['charge', 'reserve', 'pack']],
  ['reserve', ['reserve', 'charge', 'pack']],
  ['pack', ['reserve', 'pack', 'charge']],
])('ranks an error right after its predecessor %j, however often the job was promoted', (predecessor, expected) => {
  const [pack, nap] = ['pack', 'nap'].map((name) => ({ ...reserve, name }))
  const replay = replayOf(wakeUpStep, nap!, wakeUpStep, reserve, pack!, wakeUpStep, charge)
  const rankOf = (name: string) =>
    replay.rankOf(replay.decide(name) as StoredOutcome, name === 'charge' ? withPredecessor('{}', predecessor) : undefined)

  const ranked = ['reserve', 'pack', 'charge'].map((name) => ({ name, rank: rankOf(name)! }))

  expect(ranked.toSorted((one, other) => one.rank - other.rank).map(({ name }) => name)).toEqual(expected)
})

it('rejects a name that the attempt has used', () => {
  const replay = replayOf(reserve)
  replay.decide('reserve')

  expect(() => replay.decide('reserve')).toThrow('must be unique')
})

it('refuses a step beyond the limit, but still replays the stored ones', () => {
  const replay = replayOf(...Array.from({ length: limits.steps - 1 }, (_, number) => ({ ...reserve, name: String(number) })))

  const kinds = ['last', 'too many', '0'].map((name) => replay.decide(name).kind)

  expect(kinds).toEqual(['run', 'refuse', 'return'])
  expect(replay.failure?.message).toContain("step 'too many' of job 1 was not run")
})

it('expects the step that once followed a replayed error', () => {
  const replay = replayOf(charge)
  replay.onErrorReplayed(charge, error, '{}')

  replay.decide('ship')
  expect(replay.divergence()?.message).toContain("was followed by 'invoice'")

  replay.decide('invoice')
  expect(replay.divergence()).toBeUndefined()
})

it('lets a retry run a failed step again until its error is stored', () => {
  const replay = replayOf()

  const copy = replay.onThrown('charge', error, undefined)
  expect(replay.unsettled).toEqual(['charge'])
  expect(replay.deadEndAfter(copy)).toBeUndefined()

  replay.onErrorStored('charge')
  expect(replay.unsettled).toBeUndefined()
  expect(replay.deadEndAfter(copy)?.message).toContain('is not retried')
})
