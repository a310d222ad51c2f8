// @module-tag lengthy
import { describe, expect, it } from 'vitest'
import * as commands from '../src/formats/commands.ts'
import { decodeEvents, encodeEvent } from '../src/formats/events.ts'
import { limits } from '../src/formats/fields.ts'
import * as queries from '../src/formats/queries.ts'
import * as work from '../src/formats/worker-commands.ts'
import { many, Queues } from './queues.ts'
import { at, fetchOne, newJob, report } from './samples.ts'

const mebibyte = 1024 * 1024

/** Adds a job, completes it with a result of this length, and removes it. */
function run(queues: Queues, queue: string, length: number): void {
  const [id] = queues.add(newJob({ queue }))
  queues.send(work.MoveToActive, { ...fetchOne(), queue })
  const retention = { count: 0, age: undefined, limit: 1 }
  queues.send(work.MoveFromActiveWithOutput, { ...report(id!, { returnValue: '1'.repeat(length), retention }), queue })
}

/** The ids of the jobs whose `completed` event is still stored. */
function completed(queues: Queues, queue: string): number[] {
  return queues.events(queue).flatMap(([name, , id]) => (name === 'completed' ? [Number(id)] : []))
}

describe('the stored events', () => {
  it('are about as many as the queue asks for', () => {
    const queues = new Queues()
    queues.send(commands.SetMeta, { fields: [{ name: 'opts.maxLenEvents', value: '50' }] })

    for (let count = 0; count < 400; count++) queues.add(newJob())

    expect(queues.events().length).toBeGreaterThanOrEqual(50)
    expect(queues.events().length).toBeLessThanOrEqual(150)
  })

  it('keep only the latest large results of a queue, and leave the events of other queues alone', () => {
    const queues = new Queues()
    run(queues, 'bull:quiet', 10)

    for (let count = 0; count < 20; count++) run(queues, at.queue, mebibyte)

    expect(completed(queues, at.queue)).toEqual([14, 15, 16, 17, 18, 19, 20])
    expect(completed(queues, 'bull:quiet')).toEqual([1])
  })

  it('keep only the latest large results of all queues together, also across a snapshot', () => {
    const queues = new Queues()
    const names = many(20, (n) => `bull:q${n}`)

    for (const name of names.slice(0, 15)) run(queues, name, mebibyte)
    queues.restart()
    for (const name of names.slice(15)) run(queues, name, mebibyte)

    // All queues together keep 12 MiB, which is not quite enough for 12 such events.
    const withResult = names.filter((name) => completed(queues, name).length > 0)
    expect(withResult).toEqual(names.slice(-11))
  })

  it('are dropped if a quota alarm is raised after the last command, and then no timer is left', () => {
    const queues = new Queues()
    run(queues, at.queue, 3 * mebibyte)
    queues.tester.advance(3_000)
    expect(completed(queues, at.queue)).toEqual([1])

    queues.tester.isOverQuota = true
    queues.tester.advance(2_000)
    expect(queues.events()).toEqual([])
    expect(queues.tester.scheduled).toEqual([])
  })

  it('need no timer once the queue has been quiet for a while', () => {
    const queues = new Queues()

    run(queues, at.queue, 3 * mebibyte)
    queues.tester.advance(12_000)

    expect(completed(queues, at.queue)).toEqual([1])
    expect(queues.tester.scheduled).toEqual([])
  })

  it('of one large command are split into batches that fit into a page', () => {
    const queues = new Queues()

    queues.add(...many(500, () => newJob({ name: 'n'.repeat(4_000) })))
    const { batches } = queues.send(queries.GetEvents, { from: 0 })

    expect(Math.max(...batches.map(({ text }) => text.length))).toBeLessThanOrEqual(limits.pageLength)
    expect(queues.events()).toHaveLength(1_000)
  })
})

it('events are decoded as they were encoded, whatever characters they contain', () => {
  const events = [['drained'], ['', ';', '1,2;', '\0é😀'], ['a', '']]

  expect(decodeEvents(events.map(encodeEvent).join(''))).toEqual(events)
})
