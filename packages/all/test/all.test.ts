import * as core from '@copycat/core'
import * as define from '@copycat/define-resource'
import * as replica from '@copycat/replica'
import * as atomic from '@copycat/resources-atomic'
import * as collections from '@copycat/resources-collections'
import * as coordination from '@copycat/resources-coordination'
import * as jobs from '@copycat/resources-jobs'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import * as all from '../src/index.ts'

describe('@copycat/all', () => {
  it.each(Object.entries({ core, define, replica, atomic, collections, coordination, jobs }))(
    'exports what %s does',
    (_name, exported) => {
      expect(all).toEqual(expect.objectContaining({ ...exported }))
    },
  )

  it('opens Copycat with the built-in resources beside those of the application', async () => {
    const Counter = all.defineResource({ name: 'counter', state: { n: 0 }, commands: { add: (c) => ++c.state.n } })
    await using copycat = await all.openCopycat({ resources: [Counter], logger: { warn: vi.fn() }, handleSignals: false })
    const counter = await copycat.create('/counter', Counter)
    expect(await counter.add()).toBe(1)

    const map = await copycat.create('/map', all.DistributedMap)
    expect(await map.size()).toBe(0)
  })

  it("starts the program of a replica's thread from its entry point for bundlers", async () => {
    // The real program would take the test runner's thread for its own.
    const program = vi.fn(() => ({}))

    vi.doMock('@copycat/replica/replica-thread', program)
    onTestFinished(() => vi.doUnmock('@copycat/replica/replica-thread'))
    await vi.importActual('../src/replica-thread.ts')

    await expect.poll(() => program).toHaveBeenCalledOnce()
  })

  it('lists every resource, each under a type of its own', () => {
    const resources = Object.entries(all)
      .filter(([name]) => name.startsWith('Distributed'))
      .map(([, exported]) => exported)

    expect(new Set(all.allResources)).toEqual(new Set(resources))
    expect(new all.ResourceManager(all.allResources).resourceTypes).toHaveLength(all.allResources.length)
  })
})
