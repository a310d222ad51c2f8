import type { CopycatClient, ResourceType, Resource } from '@copycat/core'
import type { Redis } from 'ioredis'
import type { Product } from './product.ts'

/** What a suite has to fill its subject. */
export interface Setting {
  readonly product: Product
  readonly copycat: CopycatClient
  /** The port of the member, on 127.0.0.1. */
  readonly port: number
  readonly size: number
  /** The path of the subject. It is also its key in Redis. */
  readonly path: string
  /** Closes things when the subject has been measured. */
  readonly cleanup: AsyncDisposableStack
  readonly create: <R extends Resource>(type: ResourceType<R>) => Promise<R>
}

/** What a suite has to fill the counterpart of its subject. */
export interface PeerSetting extends Pick<Setting, 'size' | 'path' | 'cleanup'> {
  readonly redis: Redis
}

/** The numbers of the items that one call may use. Items are numbered from 0. */
export interface Items {
  /** An item from anywhere in the upper half, which no call removes. */
  readonly any: number
  /** An item of the lower half that no call has used. */
  readonly spare: number
  /** A number that no item has. */
  readonly fresh: number
}

type Call<S> = (subject: S, items: Items) => unknown

/** The operations by name, each with its counterpart if it has one. */
export type Rows<S, P> = Readonly<Record<string, readonly [copycat: Call<S>, peer?: Call<P>]>>

/** A filled resource or adapter, and the operations on it. */
export interface Suite<S = unknown, P = unknown> {
  readonly name: string
  /** The share of the benchmark's sizes that applies, for items of which nobody has as many as of keys. */
  readonly scale?: number
  fill(setting: Setting): Promise<S>
  fillPeer?(setting: PeerSetting): Promise<P>
  /** Calls with small answers. */
  readonly calls?: Rows<S, P>
  /** Calls that must handle every item. */
  readonly scans?: Rows<S, P>
  /** Like `scans`, but they use the subject up. Each is called once, on a subject of its own. */
  readonly endings?: Rows<S, P>
}

/** Infers the types of a suite's subjects. */
export function suite<S, P = never>(definition: Suite<S, P>): Suite {
  return definition as unknown as Suite
}

/** About 100 bytes, encoded. */
export const value: string = 'v'.repeat(100)

export const key = (item: number): string => `key/${item}`

export const ignore = (): void => {}

export function range(length: number, first: number = 0): number[] {
  return Array.from({ length }, (_, n) => first + n)
}

/** Calls `add` with the numbers of all items, a batch at a time. */
export async function inBatches(size: number, add: (items: number[]) => Promise<unknown>): Promise<void> {
  const batchLength = 500
  for (let first = 0; first < size; first += batchLength) await add(range(Math.min(batchLength, size - first), first))
}

/** Calls `add` for each item, with a batch in flight. */
export function forEach(size: number, add: (item: number) => Promise<unknown>): Promise<void> {
  return inBatches(size, (items) => Promise.all(items.map(add)))
}

export async function first(items: AsyncIterable<unknown>): Promise<unknown> {
  for await (const item of items) return item
  throw new Error('the iteration is empty')
}

export async function drain(items: AsyncIterable<unknown> | Iterable<unknown>): Promise<void> {
  for await (const item of items) void item
}

/** Closes a listener, a local copy or a worker as soon as it is open. */
export async function closing(opening: Promise<{ close(): unknown }>): Promise<void> {
  const opened = await opening
  await opened.close()
}

/** Releases a lock or permit as soon as it is granted. */
export async function releasing(acquiring: Promise<{ release(): Promise<void> } | undefined>): Promise<void> {
  const handle = await acquiring
  await handle!.release()
}
