import { expect, it } from 'vitest'
import { authorScenarios } from './author-scenarios.ts'
import { clientScenarios } from './client-scenarios.ts'
import { listedCallbacks } from './listed-callbacks.ts'
import { resourceScenarios } from './resource-scenarios.ts'
import { request, Trial } from './trial.ts'

const listed = listedCallbacks()
const scenarios = { ...resourceScenarios, ...clientScenarios, ...authorScenarios }

it('each callback in the list of the manual has a scenario, and each scenario a place in the list', () => {
  expect(Object.keys(scenarios).sort()).toEqual([...listed.keys()].sort())
})

it.each(Object.entries(scenarios).flatMap(([name, all]) => [all].flat().map((scenario) => [name, scenario] as const)))(
  '%s runs in the async context that the manual names',
  async (name, scenario) => {
    const trial = new Trial()

    await request.run('stranger', scenario, trial)

    await expect.poll(() => trial.seen, { interval: 5, timeout: 10_000 }).not.toEqual([])
    expect(listed.get(name)).toEqual(expect.arrayContaining(trial.seen))
  },
)
