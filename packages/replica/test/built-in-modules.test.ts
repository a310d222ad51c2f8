import * as collections from '@copycat/resources-collections'
import { describe, expect, it } from 'vitest'
import { builtInResources, findBuiltIn } from '../src/thread/built-in-modules.ts'

const installed = { '@copycat/resources-collections': async () => collections }
const missing = { '@copycat/resources-jobs': async () => new Error('it is not a dependency\n\nRequired by: replica') }

describe('the built-in resources of a thread', () => {
  it('are found although another package is missing', async () => {
    const builtIn = await builtInResources({ ...missing, ...installed })

    expect(findBuiltIn(builtIn, 'map', 'resources[0]')).toBe(collections.DistributedMap)
  })

  it('say why a package could not be imported, if a type is missing', async () => {
    const builtIn = await builtInResources({ ...missing, ...installed })

    expect(() => findBuiltIn(builtIn, 'job-queue', 'resources[0]')).toThrow(
      'could not import @copycat/resources-jobs (it is not a dependency). If one of those packages has the type, add it to your',
    )
  })

  it('ask for the URL of a type that no package has', async () => {
    const builtIn = await builtInResources(installed)

    expect(() => findBuiltIn(builtIn, 'tickets', 'resources[0]')).toThrow('or be the URL of its module')
  })
})
