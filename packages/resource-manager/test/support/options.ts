import { readdirSync, readFileSync } from 'node:fs'
import { Resource, ResourceClient, type ResourceType } from '@copycat/core'
import { Serializer } from '@copycat/serializer'
import { describe, expect, it } from 'vitest'
import { ResourceManager } from '../../src/index.ts'
import { StateMachineClient, StateMachineCluster } from '../../src/testing/index.ts'

type Method = (...parameters: readonly unknown[]) => unknown

/** What {@link describeOptions} cannot find out by itself. */
interface OptionSamples {
  /** The arguments before the options, by the name of a method. By default, callbacks are functions and all others are 1. */
  readonly argumentsOf?: Readonly<Record<string, readonly unknown[]>>
  /** Methods that return no promise, and so have tests of their own. */
  readonly synchronous?: readonly string[]
  /** Methods that return an iterator instead of a promise, and so may throw at once. */
  readonly iterators?: readonly string[]
  /** The types of the resources whose values can expire. */
  readonly canExpire?: readonly string[]
}

/**
 * Checks that every public method with a last parameter `options` rejects wrong options before it sends anything.
 * @param here `import.meta.url` of the test, which lies in the folder `test` of the package.
 * @param exported all that the package exports.
 */
export function describeOptions(here: string, exported: object, samples: OptionSamples = {}): void {
  const { argumentsOf = {}, synchronous = [], iterators = [], canExpire = [] } = samples
  const types = Object.values(exported).filter(isResourceType)
  const hidden = hiddenMethods(new URL('../src/', here))
  const cases = types.flatMap((type) =>
    [...methodsOf(type, hidden)].flatMap(([name, method]) => {
      const names = parametersOf(method)
      if (!/options$/i.test(names.pop() ?? '') || synchronous.includes(name)) return []

      const guessed = names.map((parameter) => (/listener|handler|fn|change|make/i.test(parameter) ? (): void => undefined : 1))
      return [[type.type, name, type, argumentsOf[name] ?? guessed] as const]
    }),
  )

  describe('options', () => {
    it.each(cases)('of %s.%s are checked: a misspelled one, and a value in their place', async (_, method, type, parameters) => {
      const advice =
        `Make ${method}() async, and call checkOptions() first. If it does, but rejects the arguments that this test made up, `
        + 'pass better ones in `argumentsOf`'
      const expectRefusal = async (options: unknown, error: object): Promise<void> => {
        const { outcome, hasSent } = await call(type, method, [...parameters, options], iterators.includes(method))

        expect(outcome, advice).toMatchObject({ code: 'COPYCAT_CONFIGURATION', ...error })
        expect(hasSent, advice).toBe(false)
      }

      const rule = expect.stringContaining('known options: ') as string
      const message = expect.stringContaining(` ${method}()`) as string

      await expectRefusal({ timeOut: 300 }, { option: 'timeOut', value: 300, rule, message })
      for (const value of [300, null, [], new AbortController().signal])
        await expectRefusal(value, { option: 'options', value, message })
      await expectRefusal({ signal: new AbortController() }, { option: 'signal' })
    })

    it.each(types.map((type) => [type.type, type] as const))(
      'of %s.withOptions allow ttl and persistence only if values can expire',
      async (_, type) => {
        const { resource } = await create(type)
        for (const options of [{ ttl: 10 }, { persistence: 'EPHEMERAL' }] as const) {
          if (canExpire.includes(type.type)) expect(resource.withOptions(options)).toBeInstanceOf(type)
          else expect(() => resource.withOptions(options)).toThrow(Object.keys(options)[0])
        }
      },
    )
  })
}

/** Checks that calls with a missing, mistyped or surplus argument fail with a helpful message, and change nothing. */
export function describeSlips(
  type: ResourceType,
  slips: readonly [method: string, parameters: unknown[], message: string][],
): void {
  it.each(slips)(`${type.type} rejects %s with %j`, async (method, parameters, message) => {
    const { outcome, hasSent } = await call(type, method, parameters, true)

    expect(outcome).toMatchObject({ code: 'COPYCAT_CONFIGURATION', message: expect.stringContaining(message) as string })
    expect(hasSent).toBe(false)
  })
}

function isResourceType(value: unknown): value is ResourceType {
  return typeof value === 'function' && value.prototype instanceof Resource && 'type' in value
}

/** The private and protected methods of the classes in a folder, as `Class.method`. At run time they look like public ones. */
function hiddenMethods(folder: URL): Set<string> {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((file) => file.endsWith('.ts'))
  const source = files.map((file) => readFileSync(new URL(file, folder), 'utf8')).join('')
  return new Set(
    [...source.matchAll(/^(?:export )?(?:abstract )?class (\w+).*?^}/gms)].flatMap(([body, owner]) =>
      Array.from(body.matchAll(/^ {2}(?:private|protected) [\w *]*?(\w+)[<(]/gm), ([, name]) => `${owner}.${name}`),
    ),
  )
}

/** The public methods that a class adds to `Resource`, also by its base classes. */
function methodsOf(type: ResourceType, hidden: ReadonlySet<string>): Map<string, Method> {
  const methods = new Map<string, Method>()
  type Class = { readonly name: string; readonly prototype: object }

  for (let owner = type as unknown as Class; owner !== Resource; owner = Object.getPrototypeOf(owner) as Class) {
    for (const [name, { value }] of Object.entries(Object.getOwnPropertyDescriptors(owner.prototype))) {
      const isPublic = typeof value === 'function' && !(name in Resource.prototype) && !hidden.has(`${owner.name}.${name}`)
      if (isPublic && !methods.has(name)) methods.set(name, value as Method)
    }
  }

  return methods
}

function parametersOf(method: Method): string[] {
  const list = /\((.*?)\)\s*\{/s.exec(String(method))![1]!
  return list.split(',').map((parameter) => parameter.split('=')[0]!.trim())
}

async function create(type: ResourceType): Promise<{ resource: Resource; cluster: StateMachineCluster }> {
  const cluster = new StateMachineCluster(new ResourceManager([type]))
  return { cluster, resource: await new ResourceClient(new StateMachineClient(cluster), new Serializer()).create('/it', type) }
}

async function call(
  type: ResourceType,
  method: string,
  parameters: unknown[],
  mayThrow: boolean,
): Promise<{ outcome: unknown; hasSent: boolean }> {
  const { resource, cluster } = await create(type)
  const { index } = cluster
  let result: unknown
  try {
    result = (resource as unknown as Record<string, Method>)[method]!(...parameters)
  } catch (error) {
    return { outcome: mayThrow ? error : { thrownInsteadOfRejected: error }, hasSent: false }
  }

  const iterator = Object(result) as Partial<AsyncGenerator>
  const outcome = await Promise.resolve(iterator.next === undefined ? result : iterator.next()).then(
    () => ({ code: 'no error' }),
    (error: unknown) => error,
  )
  return { outcome, hasSent: cluster.index !== index }
}
