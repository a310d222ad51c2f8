import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { manifestOf } from './manifest.ts'
import { starts } from './supervisors.ts'

const option = '--max-semi-space-size=16'

const read = (file: string): string => readFileSync(new URL(`../${file}`, import.meta.url), 'utf8')

/** The options that a command gives to Node.js itself. Whatever follows the script goes to the script. */
function optionsOf(command: string): string[] {
  const [, options = ''] = /\bnode((?: --\S+)*)/.exec(command) ?? []
  return options.split(' ')
}

describe(`Node.js gets ${option}`, () => {
  it.each(starts)('from service/%s', (_file, instances) => {
    for (const { command, variables } of instances) {
      const fromEnvironment = variables['NODE_OPTIONS']?.split(' ') ?? []
      expect([...optionsOf(command.join(' ')), ...fromEnvironment]).toContain(option)
    }
  })

  it.each([
    ['the standalone servers', manifestOf('cluster').container],
    ["the service's clients", manifestOf('service').clients!.spec!.template.spec!.containers[0]!],
  ])('in the pods of %s', (_, { env }) => {
    const variable = env!.find(({ name }) => name === 'NODE_OPTIONS')

    expect(variable?.value?.split(' ')).toContain(option)
  })

  it.each(['service', 'nextjs'])('from `npm start` in %s', (template) => {
    const { scripts } = JSON.parse(read(`${template}/package.json`)) as { scripts: { start: string } }

    expect(optionsOf(scripts.start)).toContain(option)
  })

  it('from `npm run three`', () => {
    expect(read('service/three-instances.mjs')).toContain(`spawn(process.execPath, ['${option}', `)
  })
})
