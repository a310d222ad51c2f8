import { readFileSync } from 'node:fs'
import type { IContainer } from 'kubernetes-models/v1'
import { describe, expect, it } from 'vitest'
import { manifestOf } from './manifest.ts'
import { starts } from './supervisors.ts'

const workerThreadOption = '--max-semi-space-size=8'

const read = (file: string): string => readFileSync(new URL(`../${file}`, import.meta.url), 'utf8')

/** The options that a command gives to Node.js itself. Whatever follows the script goes to the script. */
function optionsOf(command: string): string[] {
  const [, options = ''] = /\bnode((?: --\S+)*)/.exec(command) ?? []
  return options.split(' ')
}

function optionsOfContainer({ env }: IContainer): string[] {
  const variable = env!.find(({ name }) => name === 'NODE_OPTIONS')
  return variable?.value?.split(' ') ?? []
}

function optionsOfNpmStart(template: string): string[] {
  const { scripts } = JSON.parse(read(`${template}/package.json`)) as { scripts: { start: string } }
  return optionsOf(scripts.start)
}

describe(`the service, which uses a worker thread, gets ${workerThreadOption}`, () => {
  it.each(starts)('from service/%s', (_file, instances) => {
    for (const { command, variables } of instances) {
      const fromEnvironment = variables['NODE_OPTIONS']?.split(' ') ?? []
      expect([...optionsOf(command.join(' ')), ...fromEnvironment]).toContain(workerThreadOption)
    }
  })

  it('in the pods of its clients', () => {
    const container = manifestOf('service').clients!.spec!.template.spec!.containers[0]!

    expect(optionsOfContainer(container)).toContain(workerThreadOption)
  })

  it('from `npm start`', () => {
    expect(optionsOfNpmStart('service')).toContain(workerThreadOption)
  })

  it('from `npm run three`', () => {
    expect(read('service/three-instances.mjs')).toContain(`spawn(process.execPath, ['${workerThreadOption}', `)
  })
})

it.each([
  ['service', 2],
  ['cluster', 1],
] as const)("the %s's heaps take at most half of its container, and crashing pods can be evicted", (template, threads) => {
  const { container, budget } = manifestOf(template)
  const heap = Number(/--max-old-space-size=(\d+)/.exec(optionsOfContainer(container).join(' '))![1])

  expect(threads * heap).toBeLessThanOrEqual((1024 * parseInt(String(container.resources!.limits!['memory']))) / 2)
  expect(budget.spec!.unhealthyPodEvictionPolicy).toBe('AlwaysAllow')
})
