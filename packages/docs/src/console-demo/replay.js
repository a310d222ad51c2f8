// Takes the place of the server for the page of the console: its events and its answers come from a recording, again and again.

const response = await fetch('recording.jsonl')
const text = await response.text()
const recording = text
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line))

/** The newest data, by the name of its event or the address of its request. */
const newest = new Map()

/** Milliseconds of the recording that are shown at once, so that the page does not begin empty. */
const skipped = 8_000

globalThis.EventSource = class extends EventTarget {
  constructor() {
    super()
    setTimeout(() => void this.play())
  }

  async play() {
    for (;;) {
      let now = skipped
      for (const [at, name, data] of recording) {
        if (at > now) await new Promise((resolve) => setTimeout(resolve, at - now))
        now = Math.max(now, at)
        newest.set(name, data)
        this.dispatchEvent(new MessageEvent(name, { data: JSON.stringify(data) }))
      }
    }
  }
}

globalThis.fetch = async (address, { method = 'GET' } = {}) => {
  if (method !== 'GET') return new Response('a recording cannot be changed.', { status: 403 })

  // The events that are shown at once come first.
  await Promise.resolve()

  const [name, text] = address.split('?')
  const query = Object.fromEntries(new URLSearchParams(text))
  if (name === 'resources') return Response.json((newest.get(name) ?? []).filter(({ path }) => path.startsWith(query.prefix)))
  if (name === 'job') return Response.json(jobOf(query))
  if (name !== 'jobs') return Response.json(newest.get(`${name}?path=${query.path}`))

  const { jobs } = newest.get(`jobs?path=${query.path}&state=${query.state}`)
  const found = jobs.filter((job) => JSON.stringify(job).toLowerCase().includes(query.search.toLowerCase()))
  return Response.json({ jobs: found, read: jobs.length })
}

/** The page of a job is recorded a moment after its row, so it may be ahead of what has been played. */
function jobOf({ path, id }) {
  const address = `job?path=${path}&id=${id}`
  return newest.get(address) ?? recording.find(([, name]) => name === address)?.[2] ?? null
}

await import('./console.js')
