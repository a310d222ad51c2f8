import { ResourceClient } from '@copycat/core'
import { Serializer } from '@copycat/serializer'
import { ConfigurationError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { Turnstile } from '../examples/turnstile.ts'
import { ResourceManager } from '../src/index.ts'
import { StateMachineClient, StateMachineCluster } from '../src/testing/index.ts'

/** The option that an error names. */
async function refused(call: () => Promise<unknown>): Promise<string> {
  const error: unknown = await call().then(
    () => undefined,
    (reason: unknown) => reason,
  )
  return error instanceof ConfigurationError ? error.option : `no refusal: ${String(error)}`
}

describe('An unknown option is refused by name', () => {
  const wrong = { timeOut: 5 } as never
  const cluster = new StateMachineCluster(new ResourceManager([Turnstile]))
  const client = new ResourceClient(new StateMachineClient(cluster), new Serializer())

  it.each([
    ['exists', () => client.exists('/gate', wrong)],
    ['typeOf', () => client.typeOf('/gate', wrong)],
    ['get', () => client.get('/gate', Turnstile, wrong)],
    ['create', () => client.create('/gate', Turnstile, wrong)],
    ['delete', () => client.delete('/gate', wrong)],
    ['keys', () => client.keys('/', wrong)],
    ['withOptions', async () => (await client.create('/gate', Turnstile)).withOptions(wrong)],
    ['a listener', async () => (await client.create('/gate', Turnstile)).onPass(() => {}, wrong)],
  ])('%s', async (_, call) => {
    expect(await refused(call)).toBe('timeOut')
  })

  it('and options that are no object are refused too', async () => {
    expect(await refused(() => client.exists('/gate', 300 as never))).toBe('options')
  })
})
