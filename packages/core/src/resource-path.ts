import { isWellFormed } from '@copycat/buffer'
import { ConfigurationError, type LogIndex } from '@copycat/utils'

/** Identifies one creation of a resource: the index of the log entry that created it. */
export type ResourceId = LogIndex

/** Longest path of a resource in UTF-16 code units, as `length` counts them. */
// Decides replicated state.
export const maxPathLength = 1024

/** Whether `path` is a valid path: 1 to 1024 characters that start with `/`, without half a surrogate pair. */
export function isResourcePath(path: unknown): path is string {
  return typeof path === 'string' && path.length <= maxPathLength && path.startsWith('/') && isWellFormed(path)
}

/** @throws {ConfigurationError} when `path` is not a valid path. */
export function checkResourcePath(path: unknown): asserts path is string {
  if (isResourcePath(path)) return
  throw new ConfigurationError(
    'path',
    path,
    `must start with '/' and be a well-formed string of 1 to ${maxPathLength} characters`,
  )
}

/** @throws {ConfigurationError} when `prefix` is not well-formed text. */
export function checkPathPrefix(prefix: unknown): asserts prefix is string {
  if (typeof prefix === 'string' && isWellFormed(prefix)) return
  throw new ConfigurationError('prefix', prefix, 'must be a well-formed string')
}
