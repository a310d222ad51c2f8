import { resolve } from 'node:path'
import { clearInterval, setInterval } from 'node:timers'
import { messageOf } from '@copycat/storage/internal'
import type { Logger } from '@copycat/utils'
import { signOfDeployment, testRunnerOf } from './placement.ts'
import { type Environment, readSettings, type Settings } from './settings.ts'

/** Milliseconds between two checks of the environment. */
const checkInterval = 1_000

const maxChecks = 60

/**
 * Warns once if, within a minute, a variable appears that would have prevented the local cluster. That happens when a module
 * opens Copycat while it is imported, which is before the main module calls `dotenv.config()`.
 * @param given the settings with which the local cluster in `directory` was chosen.
 * @returns a function that stops watching. It checks once more, because a script may be done in less than a second.
 */
export function watchLateVariables(given: Settings, directory: string, env: Environment, logger: Logger): () => void {
  // Tests change variables on purpose.
  if (testRunnerOf(env) !== undefined) return () => {}

  let checksLeft = maxChecks
  const check = (): void => {
    if (checksLeft === 0) return clearInterval(timer)
    checksLeft -= 1

    const sign = findLateSign(given, directory, env)
    if (sign === undefined) return

    checksLeft = 0
    logger.warn(
      `is using a development cluster, because its variables were set after it opened (${sign}). Other machines do not share `
        + `the locks and data in ${directory}. Load the variables first, with \`node --env-file=.env\` or with `
        + "`import 'dotenv/config'` as the first import, and restart",
    )
  }

  // This is not the global function, which an application may have replaced by a browser's, without `unref`.
  const timer = setInterval(check, checkInterval).unref()
  return () => {
    check()
    clearInterval(timer)
  }
}

function findLateSign(given: Settings, directory: string, env: Environment): string | undefined {
  // A local cluster has no other settings. As options, they stay harmless even if the working directory changes.
  const { dataDir, restore, electionTimeout, ignoreHashesBefore } = given

  try {
    const settings = readSettings({ dataDir, restore, electionTimeout, ignoreHashesBefore }, env)
    return signOfDeployment(settings, env, resolve(settings.dataDir ?? directory))
  } catch (error) {
    return messageOf(error)
  }
}
