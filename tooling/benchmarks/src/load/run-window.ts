import { performance } from 'node:perf_hooks'
import { setTimeout as delay } from 'node:timers/promises'
import type { Operation } from '../rows.ts'
import { Latencies } from './latencies.ts'
import type { LoadWindow, ValueSize, WindowResult } from './messages.ts'
import type { Locker, Store } from './store.ts'

/** Bytes of a value. */
const valueBytes = { small: 100, large: 10_000 }

/** Returns the key with this number. */
export function keyOf(number: number): string {
  return `key-${String(number).padStart(6, '0')}`
}

function valueOf(number: number, size: ValueSize): string {
  return String(number).padStart(3, '0').padEnd(valueBytes[size], 'abcdefghij')
}

/** Milliseconds after which a failover has failed. */
const maxOutage = 60_000

/** The clients of a lock serve all windows of their store. */
const lockers = new WeakMap<Store, Locker[]>()

type Call = (key: string, value: string) => Promise<unknown>

/** Puts every key once. */
export async function fill(store: Store, keys: number, size: ValueSize = 'small'): Promise<void> {
  const value = valueOf(0, size)

  for (let first = 0; first < keys; first += 64) {
    const batch = Array.from({ length: Math.min(64, keys - first) }, (_, offset) => store.put(keyOf(first + offset), value))
    await Promise.all(batch)
  }
}

/**
 * Keeps `inFlight` operations in flight during the window, spread evenly over the clients in `stores`. Operations that finish
 * after the window are awaited, but not counted.
 */
export async function runWindow(
  stores: readonly Store[],
  { operation, inFlight, keys, size = 'small', duration }: LoadWindow,
): Promise<WindowResult> {
  const calls = await callsOf(stores, operation, inFlight)
  const names = Array.from({ length: keys }, (_, number) => keyOf(number))
  const values = Array.from({ length: 64 }, (_, number) => valueOf(number, size))

  const latencies = new Latencies()
  const cpuBefore = process.cpuUsage()
  const start = performance.now()

  const end = start + duration
  let number = 0
  const lane = async (call: Call): Promise<void> => {
    for (let before = performance.now(); before < end;) {
      number += 1

      // With a prime step, the keys are not used in the order in which they were created.
      await call(names[(number * 7919) % keys]!, values[number & 63]!)
      const after = performance.now()
      if (after <= end) latencies.add(after - before)
      before = after
    }
  }

  await Promise.all(calls.map(lane))
  const { user, system } = process.cpuUsage(cpuBefore)

  return {
    operations: latencies.count,
    started: number,
    duration,
    p50: latencies.quantile(0.5),
    p99: latencies.quantile(0.99),
    cpu: (user + system) / 1e6,
  }
}

/**
 * Sends a signal to the leader, and begins a write every 10 ms until one succeeds. So the pauses that a client makes between
 * its own attempts do not count.
 * @returns the milliseconds until then.
 */
export async function failOver(store: Store, pid: number, signal: NodeJS.Signals): Promise<number> {
  const start = performance.now()
  process.kill(pid, signal)
  let end: number | undefined

  // The leader may still answer in the first moment, so the first write waits too.
  for (await delay(2); end === undefined; await delay(10)) {
    if (performance.now() - start > maxOutage) throw new Error(`no write has succeeded within ${maxOutage} ms`)
    store.put(keyOf(0), valueOf(0, 'small')).then(
      () => (end ??= performance.now()),
      () => {},
    )
  }

  return end - start
}

/** The call of each lane. */
async function callsOf(stores: readonly Store[], operation: Operation, inFlight: number): Promise<Call[]> {
  if (operation !== 'lock') return Array.from({ length: inFlight }, (_, lane) => callOf(stores[lane % stores.length]!, operation))

  const store = stores[0]!
  if (store.openLocker === undefined) throw new Error('this store has no lock')

  const opened = lockers.get(store) ?? []
  lockers.set(store, opened)
  while (opened.length < inFlight) opened.push(await store.openLocker())
  return opened.slice(0, inFlight)
}

function callOf(store: Store, operation: Exclude<Operation, 'lock'>): Call {
  switch (operation) {
    case 'write':
      return (key, value) => store.put(key, value)
    case 'read':
      return (key) => store.get(key)
    case 'serializable': {
      if (store.getSerializable === undefined) throw new Error('this store has no serializable reads')
      return (key) => store.getSerializable!(key)
    }
  }
}
