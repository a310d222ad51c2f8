import type { ReadOptions, DecodeErrorOptions } from '@copycat/core'
import { type Decoded, readRules, undecodable } from '@copycat/kit'
import type { Query } from '@copycat/protocol'
import { checkCallback, checkInteger, definedOptions, type OptionRules } from '@copycat/utils'
import { ReadPage } from './map-operations.ts'
import { decodePage, type PageContent } from './map-page.ts'

/** Options for iterating over a collection. */
export interface IterationOptions extends ReadOptions, DecodeErrorOptions {
  /**
   * Maximum number of entries that one query returns. It returns fewer if they are large.
   * @default 1000
   */
  readonly pageSize?: number | undefined
}

export const pageSizeDefault = 1000

/** The rules of {@link IterationOptions}. */
export const iterationRules: OptionRules<IterationOptions> = Object.freeze({
  ...readRules,
  onDecodeError: checkCallback,
  pageSize: (option: string, value: unknown) => checkInteger(option, value, 1),
})

/** Submits a query, like `submitDecoded` of a resource. */
export type SendQuery = <R>(
  query: Query<unknown>,
  decode: (bytes: Uint8Array | undefined) => R,
  options?: ReadOptions,
) => Promise<R>

/** Yields the fields of a collection's entries, one page at a time. */
export async function* readPages(
  send: SendQuery,
  content: PageContent,
  iteration: IterationOptions | undefined,
  type: typeof ReadPage = ReadPage,
): AsyncGenerator<Uint8Array[], void, undefined> {
  const { pageSize = pageSizeDefault } = iteration ?? {}
  let after = 0
  let through = 0
  do {
    const query = new type({ content, after, through, maxCount: pageSize })
    const page = await send(query, keptPage, readOptionsOf(iteration))
    yield page.fields

    after = page.next
    through = page.through
  } while (after !== 0)
}

/** Decodes a page from a copy of the response bytes, so that its fields stay valid and can be deserialized lazily. */
export function keptPage(bytes: Uint8Array | undefined): { through: number; next: number; fields: Uint8Array[] } {
  return decodePage(new Uint8Array(bytes ?? []), (field) => field)
}

/** The options of an iteration that apply to each of its queries. */
export function readOptionsOf({ consistency, signal, timeout }: ReadOptions = {}): ReadOptions {
  return definedOptions({ consistency, signal, timeout }) as ReadOptions
}

/** Yields the fields of all pages, except those that are undecodable. */
export async function* decodeFields<T>(
  pages: AsyncIterable<Uint8Array[]>,
  decode: (field: Uint8Array) => Decoded<T>,
): AsyncGenerator<T, void, undefined> {
  for await (const fields of pages)
    for (const field of fields) {
      const decoded = decode(field)
      if (decoded !== undecodable) yield decoded
    }
}
