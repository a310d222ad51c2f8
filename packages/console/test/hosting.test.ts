// @module-tag heavy
import { describe, expect, it } from 'vitest'
import { createConsole } from '../src/console-handler.ts'
import { Cluster, failJobs } from './cluster.ts'
import { behindProxy, listen, underExpress } from './hosting.ts'

const token = 'a token that nobody guesses'
const headers = { 'x-copycat-token': encodeURIComponent(token) }

async function json(url: string, method = 'GET'): Promise<unknown> {
  const response = await fetch(url, { method, headers })
  return response.ok ? response.json() : response.text()
}

describe.each(Object.entries({ 'under Express': underExpress, 'behind a proxy with a prefix': behindProxy }))('%s', (_, host) => {
  it('a page loads all of its files from below the prefix', async () => {
    await using cluster = await Cluster.open()
    const base = `${await host({ ...cluster.access, token })}/`

    // A set also iterates over what is added on the way.
    const urls = new Set([base])
    for (const url of urls) {
      const response = await fetch(url)
      expect(response.status, url).toBe(200)

      const references = (await response.text()).matchAll(/(?:src="|href="|from '|import\(')([^"']+\.(?:js|css))/g)
      for (const [, reference] of references) urls.add(new URL(reference!, url).href)
    }

    expect([...urls]).toEqual(expect.arrayContaining([`${base}views.css`, `${base}groups.js`]))
  })

  it('the console reads and changes jobs, for those who have the token', async () => {
    await using cluster = await Cluster.open()
    const mails = await failJobs(cluster, 2, (data) => `tenant/${data}`)
    const url = await host({ ...cluster.access, token, manageJobs: true })
    const retry = `${url}/jobs?path=%2Fmails&action=retryAll&state=failed&count=1&last=999&enteredBy=0&group=tenant%2F1`

    expect(await json(`${url}/state`)).toMatchObject({ cluster: { value: { isAnswering: true } } })
    expect(await json(`${url}/groups?path=%2Fmails`)).toMatchObject({ items: [{ name: 'tenant/0' }, { name: 'tenant/1' }] })
    expect(await fetch(retry, { method: 'POST' })).toHaveProperty('status', 401)
    expect(await json(retry, 'POST')).toContain('Retried 1 job.')
    expect(await mails.counts()).toMatchObject({ failed: 1, waiting: 1 })
  })
})

it('under Express, the console adds the final slash, so that its requests are not sent to the application', async () => {
  await using cluster = await Cluster.open()
  const url = await underExpress({ ...cluster.access, token })

  const page = await fetch(`${url}?from=/menu/`)

  expect(page.url).toBe(`${url}/`)
})

it('jobs stay available when the only member that was given is down, also after a time without pages', async () => {
  await using cluster = await Cluster.open()
  await failJobs(cluster, 1)
  const given = cluster.replicas.find((replica) => replica !== cluster.leader)!
  const { handler, disconnect } = createConsole({ ...cluster.access, members: [given.server.address], token, manageJobs: true })
  const url = await listen(handler)
  await json(`${url}/state`)

  disconnect()
  await cluster.kill(given)

  expect(await json(`${url}/counts?path=/mails`)).toMatchObject({ failed: 1 })
})
