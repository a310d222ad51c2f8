import { AdminClient } from '@copycat/client'
import { describe, expect, it, vi } from 'vitest'
import { findLocalDirectory } from '../src/environment/local-directory.ts'
import { placementOf, temporaryPlacementOf } from '../src/environment/placement.ts'
import { readSettings } from '../src/environment/settings.ts'
import { DistributedMap } from '@copycat/resources-collections'
import { openCopycat } from '../src/index.ts'

describe('under a test runner', () => {
  it.each([
    [{ VITEST: 'true' }, 'temporary'],
    [{ JEST_WORKER_ID: '1' }, 'temporary'],
    [{ NODE_TEST_CONTEXT: 'child-v8', KUBERNETES_SERVICE_HOST: 'ci' }, 'temporary'],
    [{ VITEST: 'true', COPYCAT_DATA_DIR: 'data' }, 'local'],
    [{ VITEST: 'true', COPYCAT_MEMBERS: '127.0.0.1:1' }, 'client'],
  ])('%j gives a %s cluster', (env, kind) => {
    const settings = readSettings({}, env)
    expect((temporaryPlacementOf(settings, env) ?? placementOf(settings, { env })).kind).toBe(kind)
  })

  it.each(['production', 'staging'])('a process with NODE_ENV=%s is not taken for a test', (mode) => {
    const env = { VITEST: 'true', NODE_ENV: mode }

    expect(temporaryPlacementOf(readSettings({}, env), env)).toBeUndefined()
  })

  it.each(['auto', 'client'] as const)('the role %s has a cluster until the last close, and leaves no file', async (role) => {
    const logger = { info: vi.fn(), warn: vi.fn() }
    // Somebody may have run an example in this clone.
    const before = findLocalDirectory()
    const options = { role, resources: [DistributedMap], logger, handleSignals: false }
    const first = await openCopycat(options)
    const second = await openCopycat(options)

    await first.create('/a', DistributedMap)
    await using admin = new AdminClient(first.connection)
    expect(await admin.reports()).toMatchObject([{ report: { state: 'leader' } }])

    await first.close()
    expect(await second.keys()).toEqual(['/a'])

    await second.close()
    await using next = await openCopycat(options)
    expect(await next.keys()).toEqual([])
    expect(findLocalDirectory()).toEqual(before)
    expect(logger.warn.mock.calls).toEqual([])
    expect(String(logger.info.mock.calls)).toContain('is running a temporary in-memory cluster because VITEST is set')
  })
})
