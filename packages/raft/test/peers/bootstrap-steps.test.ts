import type { BootstrapRecord } from '@copycat/storage'
import { expect, it } from 'vitest'
import type { ResolvedRaftServerOptions } from '../../src/base/options.ts'
import { BootstrapSteps } from '../../src/peers/bootstrap-steps.ts'
import { createBootstrap } from '../../src/peers/handshake.ts'

const record = createBootstrap([{ id: 1, incarnation: 'a' }])

it.each([
  ['begin', 'begin'],
  ['begin', 'adopt'],
  ['adopt', 'begin'],
  ['adopt', 'adopt'],
] as const)('completes the bootstrap once if a second hello is handled in the middle of the first: %s, %s', (first, second) => {
  const completed: BootstrapRecord[] = []
  const steps = new BootstrapSteps({} as ResolvedRaftServerOptions, {
    store: () => expect.unreachable(),
    onRefused: () => expect.unreachable(),
    complete: (bootstrap) => {
      if (completed.push(bootstrap) === 1) steps[second](record)
    },
  })

  steps[first](record)
  steps[second](record)

  expect(completed).toEqual([record])
})
