import { CopycatClient } from '@copycat/core'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { DistributedJobQueue, UnrecoverableError } from '@copycat/resources-jobs'
import { silentLogger } from '@copycat/utils'
import type { Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { serveConsole } from '../src/index.ts'
import { checkLayout, executablePath, goTo, logIn, openCluster, openPage, skipped, token, visit } from './browser.ts'
import { failJobs } from './cluster.ts'
import { behindProxy, underExpress } from './hosting.ts'

const failedJobs = '#queue?path=%2Fmails&tab=failed'
const slowly = { timeout: 30_000 }

const rowsOf = async (page: Page, id: string): Promise<string[]> => {
  const texts = await page.locator(`#${id} tbody tr`).allInnerTexts()
  return texts.map((text) => text.replace(/\s+/g, ' ').trim())
}

describe.skipIf(executablePath === undefined)(`somebody on call${skipped}`, { timeout: 240_000 }, () => {
  it('sees who holds each key of a lock, who waits, and for how long', async () => {
    await using cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token })
    await using clients = new AsyncDisposableStack()
    const locks: DistributedLock[] = []
    for (let at = 0; at < 5; at++) {
      const client = clients.use(await CopycatClient.open({ ...cluster.access, name: `web-${at}`, logger: silentLogger }))
      locks.push(await client.create('/orders', DistributedLock))
    }
    await locks[4]!.forKey('order-16').lock()
    await locks[0]!.forKey('order-17').lock()
    const page = await visit(`${served.url}#resources`)
    for (const [at, lock] of locks.slice(1).entries()) {
      void lock
        .forKey('order-17')
        .lock()
        .catch(() => undefined)
      await page.getByText(`waiting: ${at + 1}`).waitFor()
    }
    await checkLayout(page, 'lock-in-list')

    await page.getByRole('link', { name: 'Show more' }).click()

    await expect
      .poll(() => rowsOf(page, 'users'), slowly)
      .toEqual([
        expect.stringMatching(/^order-17 holder "web-0" .+ \d+ s \d\d:\d\d:\d\d$/),
        ...[1, 2, 3, 4].map((place): unknown =>
          expect.stringMatching(`^order-17 waiter ${place} "web-${place}" .+ [\\d.]+ m?s `),
        ),
        expect.stringMatching(/^order-16 holder "web-4" /),
      ])
    await checkLayout(page, 'lock')

    await page.getByRole('searchbox', { name: 'Key' }).fill('order-16')
    await expect.poll(() => rowsOf(page, 'users'), slowly).toEqual([expect.stringMatching(/^order-16 holder/)])
  })

  it('finds the largest of 254 resources, also on a phone', async () => {
    await using cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token })
    const { leader } = cluster
    await Promise.all(Array.from({ length: 253 }, (_, at) => leader.create(`/carts/${100 + at}`, DistributedMap)))
    const uploads = await leader.create('/uploads', DistributedMap)
    for (let key = 0; key < 14; key++) await uploads.set(key, 'x'.repeat(2 ** 20))
    const page = await visit(served.url)

    await page.getByRole('link', { name: 'Show all by size' }).click()
    await expect.poll(async () => (await rowsOf(page, 'resource-list'))[0], slowly).toBe('/uploads map entries: 14 14 MiB')
    await checkLayout(page, 'largest')

    await page.setViewportSize({ width: 375, height: 800 })
    await page.getByRole('cell', { name: '14 MiB' }).waitFor()

    await page.getByRole('link', { name: 'Next page' }).click()
    await page.getByRole('link', { name: 'First page' }).waitFor()
    await page.getByRole('link', { name: 'Next page' }).click()
    await expect.poll(() => rowsOf(page, 'resource-list'), slowly).toHaveLength(54)
  })

  it('manages jobs while the one member that the console was given is down', async () => {
    await using cluster = await openCluster()
    await failJobs(cluster, 1)
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const page = await visit(served.url)

    await cluster.kill(cluster.replicas[0]!)
    await page.getByText(/2 of 3 members online · member [23] is the leader/).waitFor()
    await page.getByRole('link', { name: 'Show failed jobs' }).click()
    await page.getByRole('button', { name: /^Retry job/ }).click()

    await page.getByRole('link', { name: 'Waiting 1' }).waitFor()
  })

  it('searches for quotes and backslashes, and sees a job that fails later', async () => {
    await using cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const mails = await cluster.leader.create('/mails', DistributedJobQueue)
    await mails.work(() => Promise.reject(new UnrecoverableError('no')))
    await mails.add('another')
    const page = await visit(served.url + failedJobs)

    await page.getByLabel('Search jobs').fill(String.raw`"C:\temp"`)
    await page.getByText('No failed job contains this text.').waitFor()
    const { id } = await mails.add({ command: String.raw`open "C:\temp"` })

    await expect.poll(() => rowsOf(page, 'jobs'), slowly).toEqual([expect.stringContaining(`#${id} `)])
    await checkLayout(page, 'search')
  })

  it('is told that a hung job is still active after a requeue or a cancellation', async () => {
    await using cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const mails = await cluster.leader.create('/mails', DistributedJobQueue)
    const handler = Promise.withResolvers<void>()
    await mails.work(() => handler.promise, { lockDuration: 200_000 })
    const { id } = await mails.add('hangs')
    const page = await visit(`${served.url}#queue?path=%2Fmails&tab=active`)

    for (const [label, mark] of Object.entries({ Requeue: 'being requeued', Cancel: 'being cancelled' })) {
      await page.getByRole('button', { name: `${label} job ${id}` }).click()
      await page.getByText(mark).waitFor()
      expect(await page.locator('#notice').innerText()).toContain(`Job ${id} was told to stop. It stays active`)
    }
    await checkLayout(page, 'stopping')

    handler.resolve()
    await page.getByText('No active jobs.').waitFor()
  })

  it('keeps the place in a list after signing in, an action, Back and a reload, and keeps the focus', async () => {
    await using cluster = await openCluster()
    await failJobs(cluster, 120)
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const { page, errors } = await openPage(`${served.url}${failedJobs}&search=mailbox`)
    const links = page.locator('#jobs tbody a')
    const place = async () => ({
      first: await links.first().innerText(),
      search: await page.getByLabel('Search jobs').inputValue(),
      scrollY: await page.evaluate('Math.round(scrollY)'),
    })

    // The token was copied with a space, and the link that was opened leads to a search.
    await logIn(page, `${token} `)
    await page.getByRole('link', { name: 'Older jobs' }).click()
    await page.getByRole('link', { name: 'Newest jobs' }).waitFor()
    await links.nth(30).focus()
    const before = await place()
    expect(before).toMatchObject({ search: 'mailbox', scrollY: expect.toSatisfy((top: number) => top > 500) })

    // After an action at the keyboard, the focus is in the row that has moved up.
    const following = await links.nth(31).innerText()
    await page.keyboard.press('Tab')
    await page.keyboard.press('Enter')
    await expect.poll(() => page.locator(':focus').allInnerTexts(), slowly).toEqual([following])
    expect(await place()).toEqual(before)

    await page.keyboard.press('Enter')
    await page.getByRole('heading', { name: `Job ${following.slice(1)}` }).waitFor()
    await page.goBack()
    await expect.poll(place, slowly).toEqual(before)

    await page.reload()
    await expect.poll(place, slowly).toEqual(before)

    // A button that is replaced hands the focus to its successor.
    await page.getByRole('button', { name: 'Pause queue' }).press('Enter')
    await expect.poll(() => page.locator(':focus').allInnerTexts(), slowly).toEqual(['Resume queue'])
    expect(errors).toEqual([])
  })

  it('sees no counts of a queue that is deleted or out of reach, and a lost majority first', async () => {
    await using cluster = await openCluster()
    await failJobs(cluster, 3)
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const page = await visit(served.url + failedJobs)
    const expectNoCounts = async (): Promise<void> => {
      await page.getByRole('link', { name: 'Failed', exact: true }).waitFor()
      await expect.poll(() => page.getByRole('button').count(), slowly).toBe(0)
    }
    await page.getByRole('link', { name: 'Failed 3' }).waitFor()

    await cluster.leader.delete('/mails')
    await page.locator('#jobs').getByText('It may have been deleted.').waitFor()
    await expectNoCounts()
    await checkLayout(page, 'deleted')

    await failJobs(cluster, 2)
    await page.getByRole('link', { name: 'Failed 2' }).waitFor()
    for (const replica of cluster.replicas.slice(1)) await cluster.kill(replica)
    const outage = /^The cluster has lost its majority: it needs 2 of 3 voters, but has 1/
    await expect.poll(() => page.locator('main').innerText(), slowly).toMatch(outage)
    await expectNoCounts()
    await checkLayout(page, 'lost-majority-queue')

    await goTo(page, 'overview')
    await expect.poll(() => page.locator('main').innerText(), slowly).toMatch(outage)
    await checkLayout(page, 'lost-majority')
  })

  it('reads NaN, line breaks and failed attempts, and learns why large data is gone', async () => {
    await using cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const mails = await cluster.leader.create('/mails', DistributedJobQueue)
    await mails.work(({ attempt }) =>
      attempt < 3 ? Promise.reject(new Error(`refused ${attempt}\nby peer`)) : { total: Number.NaN },
    )
    const { id } = await mails.add('x'.repeat(600), { name: 'first\nsecond', group: 'acme', backoff: { delay: 1 } })
    await mails.result(id)
    const page = await visit(`${served.url}#queue?path=%2Fmails&tab=completed`)

    await page.getByRole('row', { name: '{"total":NaN} Data over 512 bytes is not kept' }).waitFor()
    await page.getByRole('link', { name: `#${id} first↵second` }).click()

    await page.getByText('"total": NaN').waitFor()
    await page.getByText('The queue drops data of more than 512 bytes').waitFor()
    await page.getByRole('row', { name: new RegExp(`^2 Error: refused 2 ".+/${process.pid}" .+ took \\d`) }).waitFor()
    expect(await page.locator('main').innerText()).not.toContain('\\u000a')
    await checkLayout(page, 'attempts')
  })

  it('pauses, limits, retries and promotes the jobs of one group', async () => {
    await using cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const mails = await failJobs(cluster, 4, (data) => (data === 0 ? 'globex' : 'acme & co'))
    const later = await mails.addBulk(['acme & co', 'acme & co', 'globex'].map((group) => ({ data: 9, group, delay: 3_600_000 })))
    const page = await visit(served.url + failedJobs)

    // The list of groups has counts and ages, and pauses and limits one.
    await page.getByRole('link', { name: 'Groups' }).click()
    await page.getByRole('row', { name: /^acme & co 3 0 0 0 2 \d+ m?s/ }).waitFor()
    await page.getByRole('button', { name: 'Pause group acme & co' }).click()
    await page.getByRole('button', { name: 'Limits of group acme & co' }).click()
    await page.getByLabel('Active jobs at most').fill('2')
    await page.getByLabel('Starts at most').fill('10')
    await page.getByLabel('Within seconds').fill('60')
    await checkLayout(page, 'limits')
    await page.keyboard.press('Enter')
    await page.getByRole('cell', { name: 'acme & co paused concurrency 2 · 10 per 1 min' }).waitFor()
    await checkLayout(page, 'groups')

    // The group's own page counts and changes only its jobs.
    await page.getByRole('link', { name: 'acme & co' }).click()
    await page.getByRole('link', { name: 'Failed 3' }).waitFor()
    await checkLayout(page, 'group')
    await page.getByRole('button', { name: 'Retry all' }).click()
    await page.getByText('Retried 3 jobs.').waitFor()
    await page.getByRole('link', { name: 'Delayed 2' }).click()
    await page.getByRole('button', { name: `Promote job ${later[0]!.id}` }).click()
    await page.getByRole('link', { name: 'Delayed 1' }).waitFor()
    await page.getByRole('button', { name: 'Promote all' }).click()
    await page.getByText('Promoted 1 job.').waitFor()
    await page.getByRole('button', { name: 'Resume group acme & co' }).click()
    await page.getByText('The group acme & co was resumed.').waitFor()

    expect(await mails.groups()).toMatchObject({
      groups: [
        { waiting: 5, isPaused: false, concurrency: 2, rateLimit: { max: 10, duration: 60_000 } },
        { failed: 1, delayed: 1, concurrency: null },
      ],
    })

    // Typing a name selects another group.
    await page.getByRole('searchbox', { name: 'Group' }).fill('globex')
    await page.getByRole('button', { name: `Promote job ${later[2]!.id}` }).waitFor()
  })

  it('gets no buttons from a read-only console', async () => {
    await using cluster = await openCluster()
    await failJobs(cluster, 1, () => 'acme')
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: 'read-only' })
    const page = await visit(`${served.url}${failedJobs}&group=acme`)

    await page.getByText('Group acme').first().waitFor()
    await page.getByRole('link', { name: 'Failed 1' }).waitFor()
    await page.getByText('no mailbox').waitFor()
    expect(await page.getByRole('button').count()).toBe(0)

    await page.getByRole('link', { name: /^#\d+/ }).click()
    await page.getByRole('heading', { name: 'Failed attempts' }).waitFor()
    expect(await page.getByRole('button').count()).toBe(0)
  })

  it.each([underExpress, behindProxy])(
    'retries a job below a prefix, and sends the token only in a header (%#)',
    async (host) => {
      await using cluster = await openCluster()
      await failJobs(cluster, 1)
      const url = await host({ ...cluster.access, token, manageJobs: true })
      const { page, errors } = await openPage(`${url}/${failedJobs}`)
      const requested: string[] = []
      page.on('request', (request) => requested.push(request.url()))

      await logIn(page, token)
      await page.getByRole('button', { name: /^Retry job/ }).click()
      await page.getByRole('link', { name: 'Waiting 1' }).waitFor()

      expect(requested.filter((each) => !each.startsWith(`${url}/`) || each.includes('nobody'))).toEqual([])
      expect(await page.context().cookies()).toEqual([])
      expect(errors).toEqual([])
    },
  )
})
