import { CopycatClient } from '@copycat/core'
import { DistributedLock, DistributedReadWriteLock, DistributedSemaphore } from '@copycat/resources-coordination'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { silentLogger } from '@copycat/utils'
import type { Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { serveConsole } from '../src/index.ts'
import { checkLayout, executablePath, logIn, openCluster, openPage, skipped, token, visit } from './browser.ts'
import { failJobs } from './cluster.ts'
import { handlerOf, listen } from './hosting.ts'

const hour = 3_600_000
const slowly = { timeout: 30_000 }
const queue = '#queue?path=%2Fmails'

const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click()
const expectNotice = (page: Page, text: string): Promise<void> => page.locator('#notice').getByText(text).waitFor()

async function rowsOf(page: Page, id: string): Promise<string[]> {
  const texts = await page.locator(`#${id} tbody tr`).allInnerTexts()
  return texts.map((text) => text.replace(/\s+/g, ' ').trim())
}

function questionsOf(page: Page): string[] {
  const questions: string[] = []
  page.on('dialog', (dialog) => questions.push(dialog.message()))
  return questions
}

describe.skipIf(executablePath === undefined)(
  `what the page says and what the cluster does${skipped}`,
  { timeout: 240_000 },
  () => {
    it('agree for a job that waits for a message, and for its parent', async () => {
      await using cluster = await openCluster()
      await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
      const mails = await cluster.replicas[0]!.create('/mails', DistributedJobQueue<string>)
      await mails.work(async (job) => {
        if (job.data === 'child') return (await job.waitForMessage('decision', ['approve', 'reject'])).value
        await job.addChildren('ask', [{ data: 'child', key: 'k' }])
        return (await Array.fromAsync(await job.waitForChildren('asked')))[0]!.result
      })
      const parent = await mails.add('parent')
      await expect.poll(() => mails.counts(), slowly).toMatchObject({ awaitingMessage: 1, awaitingChildren: 1 })
      const child = (await mails.get({ key: 'k' }))!
      const page = await visit(`${served.url}${queue}&tab=delayed`)

      await page.getByText('1 job waiting for a message · 1 job waiting for children').waitFor()
      await page.getByText('Waits for 1 of 1 children').waitFor()
      expect(await page.getByRole('button', { name: /^Promote job/ }).count()).toBe(0)
      await checkLayout(page, 'waits')

      await page.getByRole('link', { name: `#${child.id}` }).click()
      await page.getByText("the message 'approve' or 'reject', in the step 'decision'").waitFor()
      await click(page, `Message job ${child.id}`)
      await page.getByLabel('approve').check()
      await page.getByLabel('Value').fill('{"by":"ada"}')
      await checkLayout(page, 'message')
      await click(page, 'Send')

      await expectNotice(page, `Sent the message to job ${child.id}.`)
      expect(await mails.result(parent.id)).toEqual({ by: 'ada' })
    })

    it('agree for bulk actions, which count their jobs first', async () => {
      await using cluster = await openCluster()
      await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
      const mails = await failJobs(cluster, 60)
      const worker = await mails.work(() => Promise.reject(new Error('fetch failed', { cause: new Error('ECONNRESET') })))
      await mails.add(1, { backoff: { delay: hour } })
      await mails.add(2, { delay: hour })
      await expect.poll(() => mails.counts(), slowly).toMatchObject({ retrying: 1 })
      await worker.close()
      const page = await visit(`${served.url}${queue}&tab=retrying`)
      const questions = questionsOf(page)

      await click(page, 'Promote all')
      await expectNotice(page, 'Promoted 1 job. The queue has no worker.')
      expect(await mails.counts()).toMatchObject({ retrying: 0, waiting: 1, delayed: 1 })

      await page.getByRole('link', { name: 'Failed 60' }).click()
      await page.getByLabel('Search jobs').fill('mailbox')
      await page.getByText(/^50 found on this page .+ Older jobs have not been searched yet/).waitFor()
      await page.getByLabel('Search jobs').fill('')

      await click(page, 'Remove old')
      await checkLayout(page, 'remove-old')
      await click(page, 'Count jobs')
      await expectNotice(page, 'There are 0 failed jobs older than 7 days of /mails, so nothing was changed.')
      await click(page, 'Remove old')
      await page.getByLabel('Older than').fill('0.001')
      await page.getByLabel('Unit').selectOption('minutes')
      await click(page, 'Count jobs')
      await expectNotice(page, 'Removed 60 jobs.')
      expect(await mails.counts()).toMatchObject({ failed: 0 })
      expect(questions).toEqual([
        'Promote 1 retrying job of /mails?',
        'Permanently remove 60 failed jobs older than 0.001 minutes of /mails?',
      ])

      // The cause is now only that of an earlier attempt.
      await mails.work(() => undefined)
      await page.goto(`${served.url}${queue}&tab=completed&search=econnreset`)
      await page.locator('#jobs tbody a').click()
      await page.getByText('Error: fetch failed; caused by Error: ECONNRESET').waitFor()
    })

    it('agree for groups, also if a name is mistyped or somebody else changes a limit', async () => {
      await using cluster = await openCluster()
      await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
      const mails = await failJobs(cluster, 3, (data) => (data === 0 ? 'acme' : 'zeta'))
      await mails.addBulk(Array.from({ length: 200 }, (_, data) => ({ data, group: `tenant-${999 - data}` })))
      const { id } = await mails.add(0, { group: 'acme', delay: hour })
      await mails.configure({ groupConcurrency: 4 })
      const acme = async () => (await mails.groups({ limit: 2 })).groups
      const page = await visit(`${served.url}${queue}&tab=delayed&group=acme%20`)

      await page.getByText('No group named acme␣ has jobs. Did you mean acme?').waitFor()
      expect(await page.getByRole('button', { name: /group/ }).count()).toBe(0)
      await checkLayout(page, 'mistyped-group')
      await page.locator('#group-facts').getByRole('link', { name: 'acme' }).click()
      await click(page, 'Pause group acme')
      await expectNotice(page, 'The group acme was paused.')
      await click(page, `Promote job ${id}`)
      await expectNotice(page, "was promoted. No job of the paused group 'acme' starts.")
      expect(await acme()).toMatchObject([{ name: 'acme', isPaused: true, waiting: 1 }, { name: 'tenant-800' }])

      await click(page, 'Limits of group acme')
      await page.locator('#limits').getByText("The queue's limits: concurrency 4 for each group.").waitFor()
      await mails.configureGroup('acme', { rateLimit: { max: 7, duration: 2_000 } })
      await page.getByLabel('Active jobs at most').fill('2')
      await click(page, 'Save')
      await expectNotice(page, 'The group acme has its new limits.')

      await mails.configure({ orderedGroups: true })
      await click(page, 'Limits of group acme')
      await page.getByLabel('Active jobs at most').fill('3')
      await click(page, 'Save')
      await expectNotice(page, 'whatever its concurrency. Nothing was changed.')
      expect(await acme()).toMatchObject([{ concurrency: 2, rateLimit: { max: 7, duration: 2_000 } }, {}])

      await page.getByRole('link', { name: 'Groups' }).click()
      for (const [name, first] of Object.entries({
        'Most failures': /^zeta 2/,
        Paused: /^acme paused/,
        'Most behind': /^tenant-999/,
      })) {
        await page.getByRole('link', { name, exact: true }).click()
        await expect.poll(async () => (await rowsOf(page, 'jobs'))[0], slowly).toMatch(first)
      }
      await page.getByText('Only the first 50 are shown.').waitFor()
      await checkLayout(page, 'most-behind')
    })

    it('agree for a job that is atMostOnce', async () => {
      await using cluster = await openCluster()
      await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
      const mails = await cluster.leader.create('/mails', DistributedJobQueue)
      const handler = Promise.withResolvers<void>()
      await mails.work(() => handler.promise)
      const { id } = await mails.add('charge', { atMostOnce: true })
      const page = await visit(`${served.url}${queue}&tab=active`)
      const questions = questionsOf(page)

      await click(page, `Stop job ${id}`)
      await expectNotice(page, 'and then fails, because it is atMostOnce.')
      handler.reject(new Error('stopped'))

      expect(questions).toEqual([expect.stringContaining('it will fail')])
      await expect.poll(() => mails.get(id), slowly).toMatchObject({ state: 'failed' })
    })

    it('agree for the lines of locks and semaphores, and for more than 200 sessions', async () => {
      await using cluster = await openCluster()
      await using served = await serveConsole({ ...cluster.access, token })
      await using clients = new AsyncDisposableStack()
      const open = async () => clients.use(await CopycatClient.open({ ...cluster.access, name: 'web', logger: silentLogger }))
      const [one, other] = await Promise.all(Array.from({ length: 201 }, open))
      const reader = await one!.create('/prices', DistributedReadWriteLock)
      const writer = await other!.create('/prices', DistributedReadWriteLock)
      await reader.readLock()
      void writer.writeLock().catch(() => undefined)
      const uploads = await one!.create('/uploads', DistributedSemaphore)
      await uploads.initialize(3)
      await uploads.acquire(2)
      void uploads.acquire(3).catch(() => undefined)
      const lock = await one!.create('/lock', DistributedLock)
      await lock.lock()
      const page = await visit(served.url)

      const lines = { prices: [/^holder read /, /^waiter 1 write /], uploads: [/^holder 2 /, /^waiter 1 3 /] }
      for (const [name, rows] of Object.entries(lines)) {
        await page.goto(`${served.url}#resource?path=/${name}`)
        await expect.poll(() => rowsOf(page, 'users'), slowly).toEqual(rows.map((row): unknown => expect.stringMatching(row)))
        await checkLayout(page, name)
      }
      await page.goto(`${served.url}#resource?path=/lock&after=100`)
      await page.getByText('The list has become shorter, and ends before this page.').waitFor()

      const { length } = await cluster.leader.server.cluster.sessions()
      await page.goto(`${served.url}#sessions`)
      await page.getByText(`This page shows 200 of ${length} sessions.`).waitFor()
      await page.getByRole('link', { name: 'Next page' }).click()
      await expect.poll(() => rowsOf(page, 'session-list'), slowly).toHaveLength(length - 200)
    })

    it('takes a pasted address, says that it is read-only, shows odd names, and keeps its place over an outage', async () => {
      await using cluster = await openCluster()
      await failJobs(cluster, 60)
      await cluster.leader.create('/a\u202eb ', DistributedLock)
      const handler = handlerOf({ ...cluster.access, token, manageJobs: 'read-only' })
      let isDown = false
      const url = await listen((request, response) => (isDown ? response.writeHead(502).end('down') : handler(request, response)))
      const { page } = await openPage(`${url}/#resources`)

      await logIn(page, `${url}/#token=${encodeURIComponent(token)}`)
      await page.getByText('Read-only').waitFor()
      await page.getByRole('link', { name: String.raw`/a\u202eb␣` }).waitFor()

      await page.goto(`${url}/${queue}&tab=failed`)
      await page.locator('#jobs tbody a').nth(40).focus()
      const scrollY = () => page.evaluate<number>('Math.round(scrollY)')
      const before = await scrollY()
      isDown = true
      await page.locator('#jobs').getByText('down').waitFor()
      isDown = false
      await page.getByRole('link', { name: 'Failed 60' }).waitFor()
      await expect.poll(() => rowsOf(page, 'jobs'), slowly).toHaveLength(50)

      expect(before).toBeGreaterThan(500)
      expect(Math.abs((await scrollY()) - before)).toBeLessThan(60)
      await checkLayout(page, 'read-only')
    })
  },
)
