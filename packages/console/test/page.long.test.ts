import { DistributedMap } from '@copycat/resources-collections'
import { DistributedLock } from '@copycat/resources-coordination'
import { DistributedJobQueue, UnrecoverableError } from '@copycat/resources-jobs'
import { chromium } from 'playwright-core'
import { describe, expect, it, onTestFinished } from 'vitest'
import { serveConsole } from '../src/index.ts'
import { checkLayout, executablePath, logIn, openCluster, openPage, skipped, token } from './browser.ts'

// A cluster and a browser are expensive to start, so each test is a whole visit, in phases.
describe.skipIf(executablePath === undefined)(`the page${skipped}`, { timeout: 240_000 }, () => {
  it('shows a cluster to whoever has the token, up to the loss of its leader', async () => {
    await using cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token })
    const { page, errors } = await openPage(served.url)

    // A wrong token is refused, and the visitor can try again.
    await logIn(page, 'not the token')
    await page.getByText('That token is not valid.').waitFor()
    await page.locator('#token').focus()
    await logIn(page, token)

    // The application creates resources, one with markup in its path.
    const { leader } = cluster
    const { memberId } = leader.server
    const follower = cluster.replicas.find((replica) => replica !== leader)!
    await follower.create('/<b>bold</b>', DistributedMap)
    const lock = await follower.create('/lock', DistributedLock)
    await lock.lock()

    // The overview names the leader.
    await page.getByText(`member ${memberId} is the leader in term`).waitFor()
    await checkLayout(page, 'healthy')

    // The list of resources names the lock's holder, and shows markup as text.
    const heldLock = new RegExp(`^/lock lock held: 1 holder ".+/${process.pid}" \\(from member \\d\\)`)
    await page.getByRole('link', { name: 'Resources' }).click()
    await page.getByRole('row', { name: heldLock }).waitFor()
    await page.getByRole('row', { name: '/<b>bold</b> map entries: 0' }).waitFor()
    await checkLayout(page, 'resources')

    // A search hides the paths that do not match.
    await page.getByRole('searchbox').fill('/l')
    await page.getByRole('row', { name: '/<b>bold</b>' }).waitFor({ state: 'detached' })

    // The application's session is listed.
    await page.getByRole('link', { name: 'Sessions' }).click()
    await page.getByRole('row', { name: new RegExp(`^${follower.session.id} `) }).waitFor()
    await checkLayout(page, 'sessions')

    // The loss of the leader shows within three seconds, and then its successor.
    await page.getByRole('link', { name: 'Overview' }).click()
    await cluster.kill(leader)
    await page.getByRole('row', { name: `${memberId} no answer` }).waitFor({ timeout: 3_000 })
    await page.getByText(new RegExp(`2 of 3 members online · member [^${memberId}] is the leader`)).waitFor()
    await checkLayout(page, 'member-gone')

    expect(errors).toEqual([])
  })

  it('helps to find, understand and retry the latest of 500 failed jobs, and then the rest', { timeout: 400_000 }, async () => {
    await using cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const mails = await cluster.leader.create('/mails', DistributedJobQueue<{ to: string }>)
    let isRepaired = false

    await mails.work(async function sendMail(job) {
      await job.step('render', () => ({ subject: 'Your receipt' }))
      if (isRepaired) return
      throw new UnrecoverableError(`550 no such mailbox <${job.data.to}>`, { cause: new Error('<b>refused</b>') })
    })

    // The first job runs last, so the order of the ids is not that of the failures.
    const jobs = Array.from({ length: 500 }, (_, at) => ({ data: { to: `customer-${at}@example.org` }, name: 'receipt' }))
    const [last] = await mails.addBulk([{ data: { to: 'last@example.org' }, name: 'receipt', priority: 1 }, ...jobs.slice(1)])
    await expect.poll(() => mails.counts(), { timeout: 120_000 }).toMatchObject({ failed: 500 })

    const { page, errors } = await openPage(served.url)
    await logIn(page, token)
    const links = page.getByRole('link', { name: /^#\d+ receipt$/ })

    // The overview leads to the failed jobs, with the latest failure first.
    await page.getByText('/mails has 500 failed jobs').waitFor()
    await checkLayout(page, 'overview')
    await page.getByRole('link', { name: 'Show failed jobs' }).click()
    await page.getByRole('link', { name: 'Failed 500' }).waitFor()
    expect(await links.first().textContent()).toBe(`#${last!.id} receipt`)

    await checkLayout(page, 'failed')

    // Older jobs are loaded on demand.
    await page.getByRole('link', { name: 'Older jobs' }).click()
    await page.getByRole('link', { name: 'Newest jobs' }).waitFor()
    expect(await links.count()).toBe(50)
    expect(await links.allTextContents()).not.toContain(`#${last!.id} receipt`)

    // A search covers all jobs, and ignores case.
    await page.getByLabel('Search jobs').fill('Customer-1@')
    await page.getByText(/^1 found at/).waitFor()
    await page.getByLabel('Search jobs').clear()

    // The job's page shows its stack, the cause, its data and its steps.
    const stackFrames = page.getByText(/at .*sendMail .*page\.long\.test\.ts/)
    await page.getByRole('link', { name: `#${last!.id} receipt`, exact: true }).click()
    await stackFrames.first().waitFor()
    await page.getByText('Caused by Error: <b>refused</b>', { exact: true }).waitFor()
    await page.getByText('"to": "last@example.org"').waitFor()
    await page
      .getByRole('listitem')
      .filter({ hasText: /^render completed.*{"subject":"Your receipt"}/ })
      .waitFor()
    await checkLayout(page, 'job')

    // Once the cause is repaired, a retry completes the job.
    isRepaired = true
    await page.getByRole('button', { name: `Retry job ${last!.id}` }).click()
    await page.getByRole('heading', { name: `Job ${last!.id} receipt completed` }).waitFor()

    // One click retries all others.
    await page.goBack()
    await page.getByRole('link', { name: 'Failed 499' }).waitFor()
    await page.getByRole('button', { name: 'Retry all' }).click()
    await page.getByText('Retried 499 jobs.').waitFor()
    await page.getByRole('link', { name: 'Completed 500' }).waitFor({ timeout: 120_000 })
    await page.getByText('No failed jobs.').waitFor()
    await checkLayout(page, 'retried')

    expect(errors).toEqual([])
  })

  it('lets an operator manage a queue whose job hangs', async () => {
    await using cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const reports = await cluster.leader.create('/reports', DistributedJobQueue<string>)
    let starts = 0

    await reports.work(({ signal }) => {
      starts += 1
      return new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason as Error)))
    })
    await reports.schedule('new year', { cron: '0 0 1 1 *', timeZone: 'Europe/Lisbon' }, 'turnover')

    // Long data and a long name must not break the layout.
    const { id } = await reports.add('x'.repeat(1_000), { name: 'n'.repeat(1_000) })
    const { page, errors } = await openPage(served.url)
    await logIn(page, token)

    // The active job names the process that runs it.
    await page.getByRole('link', { name: '/reports' }).click()
    await page.getByRole('row', { name: new RegExp(`^#${id} .+ ".+/${process.pid}" `) }).waitFor()
    await checkLayout(page, 'active')

    // Requeuing starts it again.
    await page.getByRole('button', { name: `Requeue job ${id}` }).click()
    await expect.poll(() => starts, { timeout: 10_000 }).toBe(2)

    // It can be cancelled, and then removed.
    await page.getByRole('button', { name: `Cancel job ${id}` }).click()
    await page.getByRole('link', { name: 'Cancelled 1' }).click()
    await page.getByRole('button', { name: `Remove job ${id}` }).click()
    await page.getByText('No cancelled jobs.').waitFor()

    // The queue's schedule says when it runs next.
    await page.getByRole('link', { name: 'Schedules' }).click()
    await page.getByRole('row', { name: /^new year "turnover" 0 0 1 1 \* Europe\/Lisbon in \d+ / }).waitFor()
    await checkLayout(page, 'schedules')

    expect(errors).toEqual([])
  })

  it('logs in with a token in the address, and removes it from the address bar', { timeout: 120_000 }, async () => {
    const cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token })
    const browser = await chromium.launch({ executablePath: executablePath! })
    onTestFinished(() => browser.close())
    const context = await browser.newContext()

    // Each tab logs in by itself.
    for (const page of [await context.newPage(), await context.newPage()]) {
      await page.goto(`${served.url}#token=${encodeURIComponent(token)}`, { waitUntil: 'commit' })
      await page.locator('#members').waitFor()
      await expect.poll(() => page.url(), { timeout: 20_000 }).toBe(served.url)
    }
  })

  it('shows a job that keeps failing as a problem, with its last error', async () => {
    await using cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const mails = await cluster.leader.create('/mails', DistributedJobQueue<{ to: string }>)

    await mails.work(function sendMail({ data }) {
      if (data.to.startsWith('ada')) throw new Error('the mail server is down')
    })
    await mails.add({ to: 'grace@example.org' }, { name: 'receipt' })

    // The third backoff outlasts the test.
    const { id } = await mails.add({ to: 'ada@example.org' }, { name: 'welcome', backoff: { delay: 1, factor: 1_000 } })
    const { page, errors } = await openPage(served.url)
    await logIn(page, token)

    // The overview reports the problem.
    await page.getByText(/has failed 3 times, most recently with Error: the mail server is down/).waitFor()
    await checkLayout(page, 'retrying-overview')

    // The queue lists the job as retrying.
    await page.getByRole('link', { name: '/mails' }).click()
    await page.getByRole('link', { name: 'Retrying 1' }).waitFor()
    await page.getByRole('row', { name: /welcome Error: the mail server is down \{"to":"ada@example.org"\}/ }).waitFor()
    await checkLayout(page, 'retrying')

    // The job's page shows the stack.
    await page.getByRole('link', { name: `#${id} welcome` }).click()
    await page.getByText(/at .*sendMail/).waitFor()
    await checkLayout(page, 'retrying-job')

    // The other job is listed as completed.
    await page.goBack()
    await page.getByRole('link', { name: 'Completed 1' }).click()
    await page.getByRole('row', { name: /receipt \{"to":"grace@example.org"\}/ }).waitFor()

    expect(errors).toEqual([])
  })
})
