import { createHash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { Traffic, TrafficResult } from './messages.ts'
import type { Store } from './store.ts'

const value = 'v'.repeat(200)

/** A busy application blocks its event loop for this many milliseconds at a time, and for half of the time in total. */
const blockMillis = 5

/** Writes and reads at random times, whether or not earlier calls were answered. Rejects if a call fails. */
export async function runTraffic(store: Store, { duration, rate, seed, isBusy, mayBeStale }: Traffic): Promise<TrafficResult> {
  const write = (count: number): Promise<unknown> => store.put(`written-${seed}-${count % 100}`, value)
  const read = (): Promise<unknown> => (mayBeStale ? store.getSerializable!(`read-${seed}`) : store.get(`read-${seed}`))

  // This blocks the event loop as computing would, but leaves the CPU to the processes that stand for other machines.
  const cell = new Int32Array(new SharedArrayBuffer(4))
  const block = (): Promise<unknown> =>
    new Promise((resolve) => setImmediate(() => resolve(Atomics.wait(cell, 0, 0, blockMillis))))

  const [writes, reads] = await Promise.all([
    callAt(arrivals(`write ${seed}`, rate, duration), write),
    callAt(arrivals(`read ${seed}`, rate, duration), read),
    callAt(isBusy ? arrivals(`block ${seed}`, 500 / blockMillis, duration) : [], block),
  ])
  return { writes, reads }
}

/** Creates the keys that {@link runTraffic} uses with this seed. */
export async function prepareTraffic(store: Store, seed: number): Promise<void> {
  const written = Array.from({ length: 100 }, (_, count) => `written-${seed}-${count}`)
  await Promise.all([`read-${seed}`, ...written].map((key) => store.put(key, value)))
}

/** The times of a Poisson process with `rate` events a second, in milliseconds. They are the same for every system. */
function arrivals(seed: string, rate: number, duration: number): number[] {
  const times: number[] = []
  for (let time = 0; time < duration;) {
    const uniform = createHash('sha256').update(`${seed} ${times.length}`).digest().readUInt32LE() / 2 ** 32
    time -= (Math.log(1 - uniform) * 1_000) / rate
    times.push(time)
  }

  return times
}

/** @returns the milliseconds that each call took. */
async function callAt(times: readonly number[], call: (count: number) => Promise<unknown>): Promise<number[]> {
  const origin = performance.now()
  const latencies: Promise<number>[] = []
  for (const [count, time] of times.entries()) {
    const wait = origin + time - performance.now()
    if (wait > 0) await delay(wait)

    const start = performance.now()
    const latency = call(count).then(() => performance.now() - start)
    // `Promise.all` reports a failure at the end.
    latency.catch(() => {})
    latencies.push(latency)
  }

  return Promise.all(latencies)
}
