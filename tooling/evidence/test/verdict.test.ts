import { expect, it } from 'vitest'
import type { Call } from '../src/history.ts'
import type { Judgement } from '../src/porcupine.ts'
import { type Finding, tableOf, verdictOf } from '../src/verdict.ts'

const killed: Call = { id: 1, time: 1, workload: 'map', input: { Key: 'k', Op: 'get', Args: [] }, end: undefined }
const answered: Call = { ...killed, end: { id: 1, time: 2, outcome: 'answered', values: [0] } }
const judgement: Judgement = { Version: 'v1', Ok: 2, Illegal: [], Unknown: [], Picture: '' }
const good: Finding = { workload: 'map', calls: [...Array.from({ length: 20 }, () => answered), killed], judgement }
const illegal: Finding = { ...good, judgement: { ...judgement, Illegal: ['k'] } }

it.each<[string, number, Finding, string?]>([
  ['PASSED', 0, good],
  ['VIOLATION', 1, illegal],
  ['VIOLATION', 1, illegal, 'a member has ended'],
  ['FAILED', 1, good, 'a member has ended'],
  ['FAILED', 1, { ...good, calls: good.calls.slice(1) }],
  ['NOT CHECKED', 2, { ...good, judgement: undefined }],
  ['UNDECIDED', 2, { ...good, judgement: { ...judgement, Unknown: ['k'] } }],
])('one history decides the verdict %s, with exit code %i (%#)', (word, exitCode, finding, trouble?: string) => {
  const verdict = verdictOf([good, finding], trouble)

  expect(verdict.text.split(':')[0]).toEqual(word)
  expect(verdict.exitCode).toEqual(exitCode)
})

it('the table counts a call without an end as unknown', () => {
  expect(tableOf([good, illegal]).split('\n').slice(2)).toEqual([
    '| map | 20 | 0 | 1 | linearizable: 2 of 2 keys |',
    '| map | 20 | 0 | 1 | NOT linearizable: 1 of 3 keys |',
  ])
})
