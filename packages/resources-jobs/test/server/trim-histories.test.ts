import { StateMachineTester } from '@copycat/executor/testing'
import { describe, expect, it } from 'vitest'
import { Add, Cancel } from '../../src/formats/operations.ts'
import { TrimHistories } from '../../src/formats/trim-operations.ts'
import { JobQueueStateMachine } from '../../src/server/job-queue-state-machine.ts'
import { byId, input } from '../samples.ts'

/** A queue whose cancelled jobs have more steps than one command can remove. */
function openHistories(revision: number = 4) {
  const tester = new StateMachineTester(new JobQueueStateMachine(), { revision })
  const session = tester.register()
  const steps = Array.from({ length: 50 }, (_, number) => ({ name: `s${number}`, value: 'v', next: '' }))
  for (let count = 0; count < 400; count++) {
    const [added] = session.submit(new Add([input({}, { steps })]))
    session.submit(new Cancel(byId(added!.id)))
  }

  const trim = (maxBytes: number): void => session.submit(new TrimHistories({ maxBytes }))
  return { tester, trim, spareBytes: (): number => tester.machine['~spareBytes']() }
}

describe('a trim of histories', () => {
  it('goes on in slices, and keeps what fits', () => {
    const { tester, trim, spareBytes } = openHistories()
    const oneJob = spareBytes() / 400

    trim(10 * oneJob)
    expect(spareBytes()).toBeGreaterThan(200 * oneJob)
    tester.advance(10)

    expect(spareBytes()).toBe(10 * oneJob)
  })

  it('ends when a later one allows more', () => {
    const { tester, trim, spareBytes } = openHistories()

    trim(0)
    const left = spareBytes()
    trim(left)
    tester.advance(10)

    expect(spareBytes()).toBe(left)
  })

  it('is never asked for before revision 4', () => {
    expect(openHistories(3).spareBytes()).toBe(0)
  })
})
