import { createHash } from 'node:crypto'
import { resolve } from 'node:path'
import type { ResourceType } from '@copycat/core'
import type { Request } from './plan.ts'

// Two bundles, or a module before and after a hot reload, have different objects for the same options. So calls of `openCopycat`
// are compared by fingerprints. They are hashes, because options have secrets.

/**
 * Options that may differ between calls of `openCopycat`: they concern one caller, or cannot be compared. The first call wins.
 */
const uncompared = ['logger', 'waitForCluster', 'openTimeout', 'serializer', 'resources']

/** The values that options have when they are absent. */
const defaults = { role: 'auto', thread: 'main', handleSignals: true }

/**
 * Matches the prefixes that bundlers add to imported names, such as `__vite_ssr_import_0__`, so that fingerprints ignore them.
 */
const importPrefix = /\(0,\s*|[\w$]*(?:__TURBOPACK_|__WEBPACK_|__vite_ssr_|__vi_)[\w$]*|\bimport_\w+/g

/**
 * Identifies the cluster that a call of `openCopycat` asks for: by its directory if that is all there is to go by,
 * else by its member addresses.
 */
export function clusterKey({ placement, given }: Request): string {
  if (placement.kind === 'temporary') return placement.kind
  if (placement.kind === 'local') return placement.dataDir
  if (given.members === undefined) return resolve(given.dataDir!)

  return placement.members
    .map(({ host, port }) => `${host}:${port}`)
    .toSorted()
    .join()
}

/** A fingerprint of each option and variable, by the name of the option. */
export function optionFingerprints({
  options,
  given: { sources: _, ...settings },
  placement,
  defaultResources,
}: Request): Map<string, string> {
  const given = Object.entries(options).filter(([name, value]) => value !== undefined && !uncompared.includes(name))
  const all = {
    ...defaults,
    ...Object.fromEntries(given),
    ...settings,
    // These only set up an empty directory, and a token's cluster has been checked already.
    ...(settings.address !== undefined && { bootstrap: undefined, join: undefined }),
    dataDir: 'dataDir' in placement ? placement.dataDir : undefined,
    resources: [...defaultResources, ...(options.resources ?? [])].map(resourceKey).toSorted(),
  }

  const withoutCode = (_key: string, value: unknown): unknown => (typeof value === 'function' ? 'function' : value)
  return new Map(Object.entries(all).map(([name, value]) => [name, hashOf(JSON.stringify([value], withoutCode))]))
}

/**
 * A fingerprint of the code of each type, by its key. It covers the definition or the class of the state machine, but not
 * the functions that these call.
 */
export function codeFingerprints({ options: { resources = [] } }: Request): Map<string, string> {
  const types = resources.filter((type) => typeof type === 'function' && typeof type.stateMachine === 'function')
  return new Map((types as ResourceType[]).map((type) => [resourceKey(type), hashOf(codeOf(type))]))
}

function resourceKey(type: ResourceType | URL): string {
  return type instanceof URL ? type.href : String(type?.type)
}

function codeOf(type: ResourceType): string {
  const { definition } = type as { readonly definition?: Readonly<Record<string, unknown>> }
  const parts = definition === undefined ? [type.revision, type.stateMachine().constructor] : Object.entries(definition)

  // Strip white space, brackets, quotes and comments, in which bundlers differ. Names, literals and operators remain.
  return textOf(parts, 4)
    .replace(/\/\*[^]*?\*\/|^\s*\/\/.*$/gm, '')
    .replace(importPrefix, '')
    .replace(/[\s()[\]{}.,;'"`]/g, '')
}

/** @param depth how far to look into objects. Schemas are deep, and may refer to themselves. */
function textOf(value: unknown, depth: number): string {
  if (typeof value !== 'object' || value === null) return String(value)
  if (depth === 0 || '~standard' in value) return ''
  return Object.entries(value)
    .map(([key, part]) => `${key}:${textOf(part, depth - 1)}`)
    .join('\n')
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex')
}
