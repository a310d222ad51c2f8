import { describe, expect, it } from 'vitest'
import { ManagedResource } from '../src/table/managed-resource.ts'
import { PassivationPolicy } from '../src/table/passivation-policy.ts'
import { Tally } from './notebook.ts'

const keptNewest = 256

describe('PassivationPolicy', () => {
  function createPolicy(): {
    policy: PassivationPolicy
    passivated: Set<ManagedResource>
    use: (resource: ManagedResource) => void
  } {
    const passivated = new Set<ManagedResource>()
    const policy: PassivationPolicy = new PassivationPolicy((resource) => {
      passivated.add(resource)
      policy.recordPassivation(resource)
    })
    const use = (resource: ManagedResource): void => {
      if (passivated.delete(resource)) policy.recordLoad(resource)
    }

    return { policy, passivated, use }
  }

  const resources = (count: number): ManagedResource[] =>
    Array.from({ length: count }, (_, number) => new ManagedResource(number, `/${number}`, Tally))

  it('passivates a resource when 256 others were created or loaded after it', () => {
    const { policy, passivated } = createPolicy()
    const all = resources(1000)

    for (const resource of all) policy.recordLoad(resource)

    expect([...passivated]).toEqual(all.slice(0, -keptNewest))
  })

  it('keeps all regularly used resources loaded, after each was passivated once', () => {
    const { policy, passivated, use } = createPolicy()
    const all = resources(5000)

    for (const resource of all) policy.recordLoad(resource)
    for (const resource of all) use(resource)
    expect(passivated.size).toBeLessThanOrEqual(keptNewest)

    for (const resource of all) use(resource)
    expect(passivated.size).toBe(0)
  })

  it('passivates all but the newest again when each of very many is used once', () => {
    const { policy, passivated, use } = createPolicy()
    const all = resources(40_000)

    for (const resource of all) policy.recordLoad(resource)
    for (const resource of all) use(resource)

    expect(passivated.size).toBe(all.length - keptNewest)
  })
})
