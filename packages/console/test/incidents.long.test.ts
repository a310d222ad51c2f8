import type { RequestListener } from 'node:http'
import { DistributedMap } from '@copycat/resources-collections'
import { DistributedJobQueue } from '@copycat/resources-jobs'
import { describe, expect, it } from 'vitest'
import type { PageState } from '../src/console-handler.ts'
import { serveConsole } from '../src/index.ts'
import { checkLayout, executablePath, goTo, logIn, openCluster, openPage, skipped, token, visit } from './browser.ts'
import { type Cluster, failJobs, loseTwoVolumes, startMembers, temporaryDirectory } from './cluster.ts'
import { handlerOf, listen } from './hosting.ts'

/** Serves a console behind `route`, which stands for a tunnel, a proxy or an application. @returns the server's URL. */
async function serveBehind(cluster: Cluster, route: (handler: RequestListener) => RequestListener): Promise<string> {
  return `${await listen(route(handlerOf({ ...cluster.access, token, manageJobs: true })))}/`
}

describe.skipIf(executablePath === undefined)(`the page during an incident${skipped}`, { timeout: 240_000 }, () => {
  it('marks every view as stale while its tunnel is silent, and recovers by itself', async () => {
    await using cluster = await openCluster()
    let isSilent = false
    const page = await visit(
      await serveBehind(cluster, (handler) => (request, response) => isSilent || handler(request, response)),
    )
    await page.getByText('The cluster is healthy').waitFor()

    isSilent = true
    await page.getByText('Disconnected').waitFor()
    expect(await page.locator('body').innerText()).not.toMatch(/healthy|members online/i)
    await checkLayout(page, 'disconnected')

    // This view's own request is lost too.
    await goTo(page, 'resources')
    await page.getByText(/lost its connection to the console\. It was last updated at/).waitFor()

    isSilent = false
    await page.getByText('Healthy', { exact: true }).waitFor()
    await page.getByText('This cluster has no resources yet.').waitFor()
    expect(await page.locator('#caveat').isVisible()).toBe(false)
  })

  it('calls its lists stale or not known while there is no majority, rather than empty', async () => {
    await using cluster = await openCluster()
    await failJobs(cluster, 1)
    await using served = await serveConsole({ ...cluster.access, token })
    const page = await visit(served.url)
    await goTo(page, 'queues')
    await page.getByRole('row', { name: '/mails' }).waitFor()

    // What was read before the outage stays, with its time.
    for (const replica of cluster.replicas.slice(1)) await cluster.kill(replica)
    await page
      .locator('#queue-list')
      .getByText(/The list of job queues may be out of date\. It was read at/)
      .waitFor()
    await page.locator('#outage').getByText('The cluster has lost its majority').waitFor()
    await checkLayout(page, 'stale-queues')

    // A console that is started during the outage has read nothing.
    await using later = await serveConsole({ ...cluster.access, token })
    await page.goto(`${later.url}#queues`)
    await logIn(page, token)
    await page.locator('#queue-list').getByText('The list of job queues is not known').waitFor()
    await goTo(page, 'sessions')
    await page.getByText('The list of sessions is not known').waitFor()
    await goTo(page, 'overview')
    await checkLayout(page, 'no-majority')
  })

  it('says that the majority is lost, and never that the cluster is empty, after two volumes were lost', async () => {
    const cluster = await loseTwoVolumes()
    await using served = await serveConsole({ ...cluster.access, token })
    const page = await visit(served.url)
    const main = page.locator('main')

    await page.locator('#verdict').getByText('The cluster has lost its majority: members 2 and 3 have no data').waitFor()
    expect(await main.innerText()).not.toContain('online')
    await checkLayout(page, 'empty-volumes')

    for (const [view, id] of Object.entries({ '#resources': '#resource-list', '#resource?path=/mails': '#users' })) {
      await page.goto(served.url + view)
      await page.locator(id).getByText('The resources are not known at the moment').waitFor()
      expect(await main.innerText()).toMatch(/^The cluster has lost its majority/)
    }

    const opened = page.context().waitForEvent('page')
    await page.getByRole('link', { name: 'Runbook: Lost majority' }).click()
    const runbook = await opened
    await runbook.getByText('copycat recover').waitFor()
    await checkLayout(runbook, 'runbook')
  })

  it('says what to run, and when not to, while the members wait for `copycat init`', async () => {
    const cluster = startMembers(temporaryDirectory())
    await using served = await serveConsole({ ...cluster.access, token })
    const page = await visit(served.url)

    await page.getByText(/run copycat init once\. If it has ever had data, don't run it/).waitFor()
    await checkLayout(page, 'awaits-init')
  })

  it('shows a working cluster and its queues through a port forward to a follower', async () => {
    await using cluster = await openCluster()
    await failJobs(cluster, 1)
    const follower = cluster.replicas.find((replica) => replica !== cluster.leader)!
    await using served = await serveConsole({ ...cluster.accessThrough(follower), token, manageJobs: true })

    const page = await visit(served.url)

    await page.getByText('The cluster is working').waitFor()
    await page.getByText(/3 of 3 members online · member \d is the leader/).waitFor()
    await page.getByText('This is normal through a port forward').waitFor()
    await page.getByText('/mails has 1 failed job').waitFor()
    await checkLayout(page, 'port-forward')

    await page.getByRole('link', { name: 'Show failed jobs' }).click()
    await page.getByRole('button', { name: 'Pause' }).click()
    await page.getByRole('button', { name: 'Resume' }).waitFor()
  })

  it('retries one job for a double click, although the next button moves under the pointer', async () => {
    await using cluster = await openCluster()
    const mails = await failJobs(cluster, 4)
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const page = await visit(served.url)
    const buttons = page.getByRole('button', { name: /^Retry job/ })
    await page.getByRole('link', { name: 'Show failed jobs' }).click()

    await buttons.first().click()
    await expect.poll(() => buttons.count()).toBe(3)
    await page.mouse.down({ clickCount: 2 })
    await page.mouse.up({ clickCount: 2 })

    // Once a later click has taken effect, the second one would have too.
    await page.getByRole('button', { name: 'Pause' }).click()
    await page.getByText('The queue was paused.').waitFor()
    expect(await mails.counts()).toMatchObject({ failed: 3, waiting: 1 })
  })

  it('acts on a click while more tabs are open than a browser has connections', async () => {
    await using cluster = await openCluster()
    await failJobs(cluster, 1)
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const page = await visit(served.url)

    for (let tabs = 1; tabs < 7; tabs++) {
      const tab = await page.context().newPage()
      await tab.goto(`${served.url}#sessions`)
      await logIn(tab, token)
      await tab.locator('#health .badge').waitFor()
    }
    await page.getByRole('link', { name: 'Show failed jobs' }).click()
    await page.getByRole('button', { name: /^Retry job/ }).click()

    await page.getByText(/^Job \d+ was requeued\./).waitFor()
  })

  it('lists 200 queues whose paths take more than a megabyte', async () => {
    await using cluster = await openCluster()
    const paths = Array.from({ length: 201 }, (_, at) => `/${at}`.padEnd(1_024, '\u0001'))
    const [replica] = cluster.replicas
    for (const path of paths) await replica!.create(path, DistributedJobQueue)
    await using served = await serveConsole({ ...cluster.access, token })
    const page = await visit(served.url)

    await goTo(page, 'queues')

    await expect.poll(() => page.locator('#queue-list tbody tr').count(), { timeout: 30_000 }).toBe(200)
    await page.getByText('200 of 201 queues are shown.').waitFor()
    await page.locator('#health').getByText('Healthy').waitFor()
  })

  it('sends the token nowhere if a proxy hides that its address lacks the final slash', async () => {
    await using cluster = await openCluster()
    const strayPosts: unknown[] = []
    const url = await serveBehind(cluster, (handler) => (request, response) => {
      if (request.url!.startsWith('/copycat'))
        return handler(Object.assign(request, { url: `/${request.url!.slice(9)}` }), response)

      if (request.method === 'POST') strayPosts.push(request.url)
      response.writeHead(404).end()
    })
    const { page } = await openPage(`${url}copycat`)

    await logIn(page, token)
    await page.getByText('add a slash').waitFor()

    await page.goto(`${url}copycat/`)
    expect(await page.getByText('add a slash').isVisible()).toBe(false)
    await logIn(page, token)
    await page.getByText('The cluster is healthy').waitFor()
    expect(strayPosts).toEqual([])
  })

  it('says why jobs pile up, and pauses and resumes their queue', async () => {
    await using cluster = await openCluster()
    const mails = await cluster.leader.create('/mails', DistributedJobQueue<string>)
    await mails.add('ada')
    await using served = await serveConsole({ ...cluster.access, token, manageJobs: true })
    const page = await visit(served.url)
    await page.getByRole('row', { name: '/mails no workers' }).waitFor()

    // While the queue is paused, a new worker starts no job.
    await page.getByRole('link', { name: '/mails' }).click()
    await page.getByRole('button', { name: 'Pause' }).click()
    await page.getByRole('button', { name: 'Resume' }).waitFor()
    await mails.work(() => undefined)
    await page.getByText('paused 1 worker').waitFor()
    await checkLayout(page, 'paused')

    await goTo(page, 'queues')
    await page.getByRole('row', { name: '/mails paused 1 1 0' }).waitFor()
    await checkLayout(page, 'paused-list')

    await page.getByRole('link', { name: '/mails' }).click()
    await page.getByRole('button', { name: 'Resume' }).click()
    await page.getByRole('link', { name: 'Completed 1' }).waitFor()
  })

  it('admits that members of an older release do not say which queues are paused', async () => {
    await using cluster = await openCluster()
    await cluster.leader.create('/mails', DistributedJobQueue)
    await using served = await serveConsole({ ...cluster.access, token })
    const page = await visit(served.url)

    await page.route('**/state?*', async (route) => {
      const response = await route.fetch()
      const state = (await response.json()) as PageState | null
      await route.fulfill({ body: JSON.stringify(state, (key, value: unknown) => (key === 'paused' ? undefined : value)) })
    })
    await goTo(page, 'queues')

    await page.getByText('Paused queues are not marked here').waitFor()
    await page.unrouteAll({ behavior: 'wait' })
  })

  it('names the resource that fills the memory', async () => {
    await using cluster = await openCluster()
    const { leader } = cluster
    await leader.server.cluster.setLimits({ maxStateBytes: 16 * 2 ** 20 })
    const fill = async (path: string, entries: number): Promise<void> => {
      const map = await leader.create(path, DistributedMap<number, string>)
      for (let key = 0; key < entries; key++) await map.set(key, 'x'.repeat(250_000))
    }
    await fill('/carts', 4)
    await fill('/uploads', 32)
    await using served = await serveConsole({ ...cluster.access, token })

    const page = await visit(served.url)

    await page.getByText(/MiB of 16 MiB \(5\d %\)/).waitFor()
    await expect.poll(() => page.locator('#memory tbody tr').first().innerText()).toMatch(/^\/uploads\s+7\.\d MiB\s+4\d %$/)
    await checkLayout(page, 'memory')
  })
})
