import { CopycatClient } from '@copycat/core'
import { DistributedLock, DistributedReadWriteLock, DistributedSemaphore } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { describe, expect, it } from 'vitest'
import { serveConsole } from '../src/index.ts'
import { checkLayout, executablePath, logIn, openCluster, openPage, skipped, token, visit } from './browser.ts'
import { loseVolumeAndMember } from './cluster.ts'

describe.skipIf(executablePath === undefined)(`the cluster's pages${skipped}`, { timeout: 120_000 }, () => {
  it('fit a phone, and say why a semaphore is stuck', async () => {
    await using cluster = await openCluster()
    const { leader } = cluster
    const semaphore = await leader.create('/uploads', DistributedSemaphore)
    await semaphore.initialize(1_200)
    await semaphore.acquire(1_200)
    semaphore.acquire(2).catch(() => undefined)

    const catalog = await leader.create('/catalog', DistributedReadWriteLock)
    await catalog.readLock()
    catalog.writeLock().catch(() => undefined)

    const orders = await leader.create('/orders', DistributedLock)
    await Promise.all(['order 1 ', 'order 2'].map((key) => orders.forKey(key).lock()))
    const mails = await leader.create('/mails', DistributedJobQueue<string>)
    await mails.schedule('digest', { every: 86_400_000 }, 'all')

    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const page = await visit(served.url)
    for (const [name, place, text] of [
      ['overview', 'overview', '3 of 3 members online'],
      ['queues', 'queues', '/mails'],
      ['schedules', 'queue?path=/mails&tab=schedules', 'every 1 day'],
      ['resources', 'resources', 'free: 0'],
      ['sessions', 'sessions', 'from member'],
      ['semaphore', 'resource?path=/uploads', 'permits: 1,200 free: 0'],
      ['read-write-lock', 'resource?path=/catalog', 'waiter 1'],
      ['lock', 'resource?path=/orders&key=order 1␣', 'order 1␣'],
    ] as const) {
      await page.goto(`${served.url}#${place}`)
      await page.getByText(text).filter({ visible: true }).first().waitFor()
      await checkLayout(page, `phone-${name}`)
    }
  })

  it('take a token with a plus from an address, and keep its place', async () => {
    await using cluster = await openCluster()
    const base64 = 'a+token/that+nobody+guesses='
    await using served = await serveConsole({ ...cluster.access, token: base64 })
    const { page } = await openPage('about:blank')

    for (const [fragment, place] of [
      [`token=${base64}`, ''],
      [`sessions&token=${base64}`, '#sessions'],
      [`resources?token=${base64}&prefix=a`, '#resources?prefix=a'],
      [`resources?prefix=a&token=${encodeURIComponent(base64)}`, '#resources?prefix=a'],
    ]) {
      await page.goto('about:blank')
      await page.goto(`${served.url}#${fragment}`)
      await page.locator('#health .badge').waitFor()
      expect(page.url()).toBe(served.url + place)
    }

    await using spaced = await serveConsole({ ...cluster.access, token })
    await page.goto(`${spaced.url}#sessions`)
    await logIn(page, `${spaced.url}#token=${token.replaceAll(' ', '+')}`)
    await page.locator('#session-list table').waitFor()
  })

  it('offer a second page only for the 201st session', async () => {
    await using cluster = await openCluster()
    await using clients = new AsyncDisposableStack()
    const connect = async (): Promise<unknown> => clients.use(await CopycatClient.open({ ...cluster.access, logger: {} }))
    for (let sessions = cluster.replicas.length; sessions < 200; sessions++) await connect()
    await using served = await serveConsole({ ...cluster.access, token })
    const page = await visit(`${served.url}#sessions`)

    await page.locator('#session-list tbody tr').nth(199).waitFor()
    expect(await page.getByText('Next page').count()).toBe(0)

    await connect()
    await page.getByText('Next page').click()
    await page.getByText('This page shows 1 of 201 sessions').waitFor()
  })

  it('name the lost majority and a remedy if one member is empty and one is down', async () => {
    const cluster = await loseVolumeAndMember()
    await using served = await serveConsole({ ...cluster.access, token })
    const page = await visit(served.url)

    await page.locator('#verdict').getByText('it needs 2 of 3 voters, but has 1, and member 2 has no data').waitFor()

    expect(await page.locator('#remedy').innerText()).toContain('Restart the missing members')
    await checkLayout(page, 'empty-and-down')
  })
})
