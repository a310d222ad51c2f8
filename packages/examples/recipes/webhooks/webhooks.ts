// Delivers webhooks in order for each endpoint, with a circuit breaker, limits for each endpoint, and a replay of failed
// deliveries. Call `openWebhooks` on each instance. Nothing polls: an endpoint that is down costs one probe for each cooldown.
import { type Copycat, DistributedJobQueue, type Job, UnrecoverableError } from '@copycat/all'

/** Receivers must ignore an `id` that they have seen, because a crash can repeat a delivery. */
export interface WebhookEvent {
  readonly id: string
  readonly body: unknown
}

export interface WebhookOptions {
  /** Sends an event, and returns the HTTP status. */
  readonly post: (endpoint: string, event: WebhookEvent, signal: AbortSignal) => Promise<number>
  /** Milliseconds for which an endpoint is left alone once its circuit is open. */
  readonly cooldown?: number
}

export interface Webhooks {
  /** Safe to repeat for a day, for example after an error. */
  send(endpoint: string, event: WebhookEvent): Promise<void>
  /** Gives an endpoint its own limit. Null returns to the default. */
  limit(endpoint: string, perSecond: number | null): Promise<void>
  /** Call it when an endpoint is back, so that it gets its events now. */
  deliverNow(endpoint: string): Promise<void>
  /** Sends the events that the endpoint has rejected again, after those that are waiting. Returns how many. */
  replay(endpoint: string): Promise<number>
}

/** The circuit opens once an event has failed so many times. */
const failuresToOpen = 3

const day = 86_400_000

export async function openWebhooks(copycat: Copycat, { post, cooldown = 60_000 }: WebhookOptions): Promise<Webhooks> {
  const deliveries = await copycat.create('/webhooks/deliveries', DistributedJobQueue<WebhookEvent, void>)
  const cooldowns = await copycat.create('/webhooks/cooldowns', DistributedJobQueue<string, void>)
  await deliveries.configure({ orderedGroups: true, groupRateLimit: { max: 100, duration: 1_000 } })

  async function deliver(job: Job<WebhookEvent>): Promise<void> {
    const endpoint = job.group!
    const status = await post(endpoint, job.data, job.signal).catch(() => 503)
    if (status < 300) return

    // A deploy says nothing about the endpoint, and a rejected event must not block the later ones.
    job.signal.throwIfAborted()
    if (status < 500 && status !== 408 && status !== 429) throw new UnrecoverableError(`${endpoint} answered ${status}`)

    if (job.attempt >= failuresToOpen) await openCircuit(endpoint)
    throw new Error(`${endpoint} is unavailable (${status})`)
  }

  async function openCircuit(endpoint: string): Promise<void> {
    const closeLater = () =>
      cooldowns.add(endpoint, { key: endpoint, onDuplicate: 'replace', delay: cooldown, attempts: Infinity })

    // No endpoint may stay paused. The first job covers a crash after the pause, and the second a pause that comes late.
    await closeLater()
    await deliveries.pause({ group: endpoint })
    await closeLater()
  }

  /** The endpoint's first event is the probe. If it fails again, the circuit opens again. */
  async function deliverNow(endpoint: string): Promise<void> {
    await deliveries.resume({ group: endpoint })
    await deliveries.promoteAll({ group: endpoint, state: 'retrying' })
  }

  await deliveries.work(deliver, { concurrency: 50 })
  await cooldowns.work((job) => deliverNow(job.data), { concurrency: 10 })

  return {
    async send(endpoint, event) {
      const key = JSON.stringify([endpoint, event.id])
      await deliveries.add(event, { group: endpoint, key, keyTtl: day, attempts: Infinity })
    },
    limit: (endpoint, max) => deliveries.configureGroup(endpoint, { rateLimit: max === null ? null : { max, duration: 1_000 } }),
    deliverNow,
    replay: (endpoint) => deliveries.retryAll({ group: endpoint }),
  }
}
