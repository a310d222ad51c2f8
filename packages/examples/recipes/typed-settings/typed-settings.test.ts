import { DistributedMap } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { expect, it, vi } from 'vitest'
import { z } from 'zod'
import { Settings } from './typed-settings.ts'

it('fills in defaults, joins concurrent changes, and lets no invalid value reach the application', async () => {
  await using cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
  const client = await cluster.client()
  const map = await client.create('/settings', DistributedMap<string, object>)
  const settings = new Settings(
    map,
    'shop',
    z.object({ pageSize: z.number().min(1).default(20), banner: z.string().default('') }),
  )

  expect(await settings.get()).toEqual({ pageSize: 20, banner: '' })

  await Promise.all([settings.update({ pageSize: 50 }), settings.update({ banner: 'Sale' })])
  await expect(settings.update({ pageSize: 0 })).rejects.toThrow('pageSize')

  const onInvalid = vi.fn<(error: unknown) => void>()
  const changes = settings.watch(onInvalid)
  expect((await changes.next()).value).toEqual({ pageSize: 50, banner: 'Sale' })

  await map.set('shop', { pageSize: 'many' })
  await settings.update({ pageSize: 5 })
  expect((await changes.next()).value).toEqual({ pageSize: 5, banner: '' })
  expect(onInvalid).toHaveBeenCalledOnce()
})
