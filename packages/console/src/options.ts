import type { AdminClientOptions } from '@copycat/client'

/**
 * Options of a {@link consoleHandler}.
 * @inline
 */
export interface ConsoleOptions extends Pick<AdminClientOptions, 'members' | 'transport' | 'context'> {
  /** The login token. Everybody who knows it can see the console. At least 16 characters. */
  readonly token: string
  /**
   * Lets everybody who knows the token see the data and the errors of jobs, change jobs, and pause and configure queues and
   * groups. The transport's credentials need read and write permission for the job queues. With `'read-only'`, the console shows
   * jobs but changes nothing.
   * @default false: the console shows no job data, and changes nothing
   */
  readonly manageJobs?: boolean | 'read-only'
}

/** Options of {@link serveConsole}. */
export interface ServeConsoleOptions extends ConsoleOptions {
  /**
   * Where to listen. Other machines can reach the console only if you name another address.
   * @default '127.0.0.1'
   */
  readonly host?: string
  /**
   * The port to listen on. 0: any free port.
   * @default 0
   */
  readonly port?: number
}
