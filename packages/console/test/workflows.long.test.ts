import { DistributedJobQueue, UnrecoverableError } from '@copycat/resources-jobs'
import type { Page } from 'playwright-core'
import { describe, expect, it } from 'vitest'
import { serveConsole } from '../src/index.ts'
import { checkLayout, executablePath, openCluster, skipped, token, visit } from './browser.ts'
import { Cluster } from './cluster.ts'
import { behindProxy } from './hosting.ts'

const hour = 3_600_000
const slowly = { timeout: 60_000 }
const markup = '<img src=x onerror=alert(1)>'

const jobAt = (id: number): string => `#job?path=%2Fflows&id=${id}`
const click = (page: Page, name: string): Promise<void> => page.getByRole('button', { name, exact: true }).click()
const follow = (page: Page, name: string | RegExp): Promise<void> => page.getByRole('link', { name, exact: true }).click()
const rowsOf = (page: Page): Promise<number> => page.locator('#jobs tbody tr').count()

/** Opens the queue through a member that outlives the leader. */
function openFlows(cluster: Cluster): Promise<DistributedJobQueue<string>> {
  return cluster.replicas.find((replica) => replica !== cluster.leader)!.create('/flows', DistributedJobQueue<string>)
}

function questionsOf(page: Page): string[] {
  const questions: string[] = []
  page.on('dialog', (dialog) => questions.push(dialog.message()))
  return questions
}

/** The next change is applied, but the leader dies, and the page gets no answer. */
async function loseNextAnswer(page: Page, cluster: Cluster): Promise<void> {
  await page.route(
    /\/jobs\?.*action=/,
    async (route) => {
      await route.fetch()
      await cluster.kill(cluster.leader)
      await route.abort()
    },
    { times: 1 },
  )
}

describe.skipIf(executablePath === undefined)(`workflows in the console${skipped}`, { timeout: 240_000 }, () => {
  it('tell their story as text, and are retried from a step, unless the console is read-only', async () => {
    await using cluster = await openCluster()
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    await using readOnly = await serveConsole({ ...cluster.access, token, manageJobs: 'read-only' })
    const flows = await openFlows(cluster)
    const longName = `${markup}${'quote'.repeat(80)}`
    let quotes = 0
    await flows.work(async (job) => {
      await job.waitForMessage('reminder', 'ping', { timeout: 1 })
      await job.step(longName, () => `${markup} ${++quotes}`)
      await job.step('charge', () => (quotes === 1 ? Promise.reject(new UnrecoverableError(markup)) : undefined))
      await job.sleep('cool off', hour)
    })
    const { id } = await flows.add('order')
    await flows.send(id, markup, markup)
    await flows.result(id).catch(() => undefined)

    const page = await visit(readOnly.url + jobAt(id))
    const timeline = page.locator('.timeline li')
    await timeline.filter({ hasText: /^reminder timed out.*wait for a message.*took/ }).waitFor()
    await timeline.filter({ hasText: longName }).filter({ hasText: '1 attempt' }).waitFor()
    await timeline
      .filter({ hasText: /^charge failed/ })
      .filter({ hasText: markup })
      .waitFor()
    await page.getByLabel('Unread messages').getByText(markup).waitFor()
    expect(await page.locator('#job-view :is(img, button)').count()).toBe(0)
    for (const action of ['retryFrom', 'send', 'cancel']) {
      const address = `${readOnly.url}jobs?path=/flows&action=${action}&id=${id}&step=charge&name=ping`
      const response = await fetch(address, { method: 'POST', headers: { 'x-copycat-token': encodeURIComponent(token) } })
      expect(response.ok).toBe(false)
    }
    expect(await flows.get(id)).toMatchObject({ state: 'failed', unreadMessages: 1 })

    await page.goto(`${served.url}${jobAt(id)}`)
    await page.locator('#login input').fill(token)
    await page.keyboard.press('Enter')
    await timeline.first().waitFor()
    await checkLayout(page, 'timeline')
    await click(page, `Retry from ${longName}`)
    await timeline.filter({ hasText: /^cool off sleeping.*ends in/ }).waitFor()
    expect(quotes).toBe(2)
    expect(await page.getByRole('button', { name: /^Message/ }).count()).toBe(0)
  })

  it('lead to their children, and say what a cancel does, whose answer is then lost in a leader change', async () => {
    await using cluster = await openCluster()
    const url = `${await behindProxy({ ...cluster.access, token, manageJobs: true })}/`
    const flows = await openFlows(cluster)
    await flows.work(async (job) => {
      if (job.data === 'bad') throw new UnrecoverableError('no')
      if (job.data === 'leaf') return void (await job.waitForMessage('decision', 'approve'))
      if (job.data === 'undo') return

      const isRoot = job.data === 'root'
      if (isRoot) await job.addCleanup('free the room', { data: 'undo' })
      await job.addChildren(
        'fan out',
        (isRoot ? ['bad', 'branch'] : ['leaf', 'leaf']).map((data) => ({ data })),
      )
      await job.waitForChildren('join')
    })
    const { id } = await flows.add('root')
    await expect.poll(() => flows.counts(), slowly).toMatchObject({ awaitingMessage: 2, awaitingChildren: 2, failed: 1 })
    const page = await visit(`${url}#queue?path=%2Fflows&tab=delayed`)
    const questions = questionsOf(page)

    await follow(page, 'Awaiting 4')
    await follow(page, 'A message 2')
    await expect.poll(() => rowsOf(page), slowly).toBe(2)
    await checkLayout(page, 'awaiting')
    await follow(page, 'Delayed 4')
    await expect.poll(() => rowsOf(page), slowly).toBe(4)
    expect(await page.getByRole('button', { name: 'Promote all' }).count()).toBe(0)
    for (const search of ['approve', 'join', 'fan out'])
      expect(await flows.list('delayed', { search })).toMatchObject({ jobs: { length: 2 } })
    await page.getByLabel('Search jobs').fill('APPROVE')
    await page.getByText('2 found').waitFor()

    await page.goto(url + jobAt(id))
    await follow(page, '1 unfinished')
    await page.getByText('Waits for 2 of 2 children').waitFor()
    await checkLayout(page, 'children')
    const [branch] = await Array.fromAsync(flows.jobs('delayed', { parent: id }))
    const asked = await page.request.get(`${url}consequences?path=/flows&action=cancel&id=${branch!.id}`, {
      headers: { 'x-copycat-token': encodeURIComponent(token) },
    })
    expect(await asked.text()).toMatch(/last unfinished child.*1 failed sibling becomes final/)

    await follow(page, 'Show the whole queue')
    await page.goto(url + jobAt(id))
    await page.getByRole('link', { name: '1 failed' }).waitFor()
    await checkLayout(page, 'parent')
    await loseNextAnswer(page, cluster)
    await click(page, `Cancel job ${id}`)
    await page.getByText('The change may or may not have been made.').waitFor()
    expect(questions).toEqual([expect.stringMatching(/3 unfinished descendants and 1 failed descendant[^]*'free the room'/)])

    await follow(page, '2 cancelled')
    await expect.poll(() => rowsOf(page), slowly).toBe(2)
    expect(await flows.cancel(id)).toBe(false)
    await expect.poll(() => flows.counts(), slowly).toMatchObject({ cancelled: 5, completed: 1, delayed: 0, failed: 0 })
  })

  it('take a message only in the wait that was seen, even if its answer is lost in a leader change', async () => {
    await using cluster = await openCluster()
    const url = `${await behindProxy({ ...cluster.access, token, manageJobs: true })}/`
    const flows = await openFlows(cluster)
    await flows.work(async (job) => {
      if (job.data === 'bad') throw new UnrecoverableError('no')
      await job.addChildren('check', [{ data: 'bad' }])
      await job.waitForChildren('checked')
      for (const stage of ['staging', 'canary', 'production']) await job.waitForMessage(stage, ['approve', 'reject'])
    })
    const { id } = await flows.add('rollout')
    const waitsIn = (step: string): Promise<void> =>
      expect.poll(() => flows.get(id), slowly).toMatchObject({ waitsFor: { step } })
    await waitsIn('staging')
    const page = await visit(url + jobAt(id))
    const questions = questionsOf(page)

    await click(page, `Message job ${id}`)
    await page.getByText('A message is final').waitFor()
    expect(await page.locator('#message :checked').count()).toBe(0)
    await page.getByLabel('approve').check()
    await page.getByLabel('Value').fill('{by: ada}')
    await click(page, 'Send')
    await page.getByRole('alert').getByText('must be JSON').waitFor()
    expect(await page.getByLabel('Value').inputValue()).toBe('{by: ada}')
    await checkLayout(page, 'invalid-message')

    await page.getByLabel('Value').fill('"ada"')
    await loseNextAnswer(page, cluster)
    await click(page, 'Send')
    await page.getByText('Sending it again is safe.').waitFor()
    await waitsIn('canary')
    await click(page, 'Send')
    await page.getByText('already has an answer').waitFor()

    // A second operator answers while the dialog is open.
    await page.getByText("in the step 'canary'").waitFor()
    await click(page, `Message job ${id}`)
    await page.getByLabel('approve').check()
    await flows.send(id, 'approve', 'grace')
    await waitsIn('production')
    await click(page, 'Send')
    await page.locator('#notice').getByText('is over').waitFor()
    expect(await flows.get(id)).toMatchObject({ waitsFor: { step: 'production' }, steps: { length: 4 } })
    expect(await flows.get(id)).not.toHaveProperty('unreadMessages')

    await follow(page, '1 failed')
    await page.getByRole('button', { name: /^Retry job/ }).click()
    await expect.poll(() => questions, slowly).toEqual([expect.stringContaining('changes nothing for that parent')])
  })

  it('open quickly with 10,000 steps, or with 100,000 children', async ({ annotate }) => {
    await using cluster = await Cluster.open()
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const flows = await cluster.leader.create('/flows', DistributedJobQueue<string>)
    await flows.work(
      async (job) => {
        if (job.data === 'long') {
          for (let first = 0; first < 10_000; first += 500)
            await Promise.all(Array.from({ length: 500 }, (_, at) => job.step(`item ${first + at}`, () => at)))
          return
        }
        await job.addChildren(
          'fan out',
          Array.from({ length: 100_000 }, () => ({ data: 'child', delay: hour })),
        )
        await job.waitForChildren('join')
      },
      { lockDuration: hour },
    )
    const [long, wide] = await flows.addBulk([{ data: 'long' }, { data: 'wide' }])
    await expect.poll(() => flows.counts(), { timeout: 180_000 }).toMatchObject({ completed: 1, awaitingChildren: 1 })
    const page = await visit(served.url)

    const open = async (place: string, text: string): Promise<void> => {
      const start = performance.now()
      await page.goto(served.url + place)
      await page.getByText(text).first().waitFor()
      const took = Math.round(performance.now() - start)
      await annotate(`${text}: ${took} ms`)
      // A busy machine takes a multiple of the usual time.
      expect(took).toBeLessThan(5_000)
    }
    await open(jobAt(long!.id), 'Earlier steps (9,900)')
    await follow(page, 'Earlier steps (9,900)')
    await page.getByText('Earlier steps (9,800)').waitFor()
    expect(await page.locator('.timeline li').count()).toBe(100)
    await open(jobAt(wide!.id), '100,000 unfinished')
    await open(`#queue?path=%2Fflows&tab=unfinished&parent=${wide!.id}`, 'child of')
    await open(`#queue?path=%2Fflows&tab=failed&parent=${wide!.id}`, 'No failed jobs of this parent')
  })
})
