import type { CallOptions } from '@copycat/core'
import { callRules } from '@copycat/kit'
import type { Command } from '@copycat/protocol'
import { checkOptions, ConfigurationError } from '@copycat/utils'
import { type GroupChange, noGroupSettings, type StoredGroup } from '../formats/group-operations.ts'
import { groupCommandOf, settingsCommandOf } from '../formats/retired/fallbacks.ts'
import type { JobGroup, JobGroupSettingsChange, JobPauseOptions } from '../job-types.ts'
import { checkName, groupSettingsRules, publicLimit, stored, storedRateLimit } from './job-options.ts'

/**
 * The command that pauses or resumes a queue or a group, and the options for sending it.
 * @throws {ConfigurationError}
 */
export function pausingOf(method: 'pause' | 'resume', options: JobPauseOptions, revision: number): [Command, CallOptions] {
  checkOptions(options, { ...callRules, group: checkName }, `${method}(options)`)

  const { group, ...callOptions } = options
  if (group === undefined && 'group' in options)
    throw new ConfigurationError('group', group, `must have a value, or be left out to ${method} the whole queue`)

  const isPaused = method === 'pause'
  const command = group === undefined ? settingsCommandOf({ isPaused }, revision) : groupCommandOf({ group, isPaused }, revision)
  return [command, callOptions]
}

/** @throws {ConfigurationError} */
export function groupChangeOf(group: string, settings: JobGroupSettingsChange): GroupChange {
  checkName('configureGroup(group)', group)
  checkOptions(settings ?? null, groupSettingsRules, 'configureGroup(settings)')

  const { concurrency, rateLimit } = settings
  return {
    group,
    concurrency: concurrency === null ? noGroupSettings.concurrency : stored(concurrency),
    rateLimit: rateLimit === null ? noGroupSettings.rateLimit : storedRateLimit(rateLimit),
  }
}

export function publicGroupOf({ settings: { isPaused, concurrency, rateLimit }, ...group }: StoredGroup): JobGroup {
  return {
    ...group,
    isPaused,
    concurrency: concurrency === 0 ? null : publicLimit(concurrency),
    rateLimit: rateLimit.max === 0 ? null : rateLimit,
  }
}
