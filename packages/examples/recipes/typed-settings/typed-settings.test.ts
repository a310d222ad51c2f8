import { DistributedMap } from '@copycat/all'
import { TestCluster } from '@copycat/testing'
import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { Settings } from './typed-settings.ts'

const schema = z.object({ pageSize: z.number().min(1).default(20), banner: z.string().default('') })

async function openSettings() {
  const cluster = await TestCluster.open({ size: 1, resources: [DistributedMap] })
  onTestFinished(() => cluster.close())

  const client = await cluster.client()
  const map = await client.create('/settings', DistributedMap<string, object>)
  return { map, settings: new Settings(map, 'shop', schema) }
}

it('fills in defaults', async () => {
  const { settings } = await openSettings()

  expect(await settings.get()).toEqual({ pageSize: 20, banner: '' })
})

it('merges concurrent changes, and rejects an invalid one', async () => {
  const { settings } = await openSettings()

  await Promise.all([settings.update({ pageSize: 50 }), settings.update({ banner: 'Sale' })])
  await expect(settings.update({ pageSize: 0 })).rejects.toThrow('pageSize')

  expect(await settings.get()).toEqual({ pageSize: 50, banner: 'Sale' })
})

it('does not pass an invalid stored value to a watcher', async () => {
  const { map, settings } = await openSettings()
  await settings.update({ pageSize: 50, banner: 'Sale' })

  const onInvalid = vi.fn<(error: unknown) => void>()
  const changes = settings.watch(onInvalid)
  expect((await changes.next()).value).toEqual({ pageSize: 50, banner: 'Sale' })

  await map.set('shop', { pageSize: 'many' })
  await settings.update({ pageSize: 5 })
  expect((await changes.next()).value).toEqual({ pageSize: 5, banner: '' })
  expect(onInvalid).toHaveBeenCalledOnce()
})
