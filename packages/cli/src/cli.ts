import { setTimeout as delay } from 'node:timers/promises'
import type { AdminClient, MemberReportResult } from '@copycat/client'
import type { Copycat } from '@copycat/core'
import type { MemberReport } from '@copycat/protocol'
import { ConfigurationError, CopycatError } from '@copycat/utils'
import type { Command } from 'commander'
import { lostDataAdvice } from './advice.ts'
import { type ConnectionOptions, openConnection } from './connection.ts'
import { ClusterClients } from './cluster-clients.ts'
import { diagnose } from './diagnosis.ts'
import { ExitCode } from './exit-code.ts'
import { CommandFailure, failureText } from './failure.ts'
import { paragraph } from './table.ts'
import type { Terminal } from './terminal.ts'
import { jsonText } from './values.ts'

/** Options that all commands have. */
export interface CommonOptions extends ConnectionOptions {
  readonly json?: boolean
  readonly verbose?: boolean
}

/** Milliseconds before the first progress message of a waiting command, and between later ones. */
const firstProgressDelay = 1_000
const progressInterval = 5_000

/** Milliseconds for which a command that got no answer waits for the members to say why. */
const diagnosisTimeout = 1_000

/** The error codes which mean that the cluster did not answer, or turned the connection down. */
const noAnswer = /^COPYCAT_(TIMEOUT|INDETERMINATE|TRANSPORT_.*)$/

/** What the commands share: options, output, connections, and the exit code. */
export class Cli {
  readonly terminal: Terminal
  /** Writes to standard output without escaping. Only for output that is not a terminal. */
  readonly writeRaw: Terminal['write']
  /** The exit code of a command that ends without an error. */
  exitCode: number = ExitCode.done
  private readonly program: Command
  private origin: string | undefined
  private hasNamedCluster = false
  private hasCheckedLeader = false

  constructor(program: Command, terminal: Terminal, writeRaw: Terminal['write'] = (data) => terminal.write(data)) {
    this.writeRaw = writeRaw
    this.program = program
    this.terminal = terminal
  }

  get options(): CommonOptions {
    return this.program.opts()
  }

  /** Prints a result: `value` as JSON with `--json`, and otherwise `text`, which must include its newlines. */
  print(value: unknown, text: string): void {
    this.terminal.write(this.options.json === true ? `${jsonText(value, 2)}\n` : text)
  }

  /** Prints a note to standard error, apart from the result. */
  notify(text: string): void {
    this.terminal.writeError(paragraph(text, '', this.terminal.columns))
  }

  /** Runs `use` with an admin client. */
  useAdmin<T>(use: (admin: AdminClient) => Promise<T>, timeout?: number): Promise<T> {
    return this.useClients((clients) => use(clients.admin(timeout)))
  }

  /**
   * Reads what one member knows, which it tells even if the cluster is down. In that case, this warns and sets the exit code.
   * @param what shown in the message "waiting for …".
   * @throws (rejects) {CommandFailure} if the answer could come from a member without data.
   */
  inspect<T>(what: string, read: (admin: AdminClient) => Promise<T>): Promise<T> {
    return this.useAdmin(async (admin) => {
      if (!this.hasCheckedLeader) await this.wait(what, this.checkLeader(admin))
      this.hasCheckedLeader = true
      return this.wait(what, read(admin))
    })
  }

  /** Runs `use` with a client that has a session. */
  useResources<T>(use: (copycat: Copycat) => Promise<T>): Promise<T> {
    return this.useClients(async (clients) => use(await this.wait('a session', clients.copycat())))
  }

  /**
   * The reports of the members that respond, most up to date first. Without a leader, it warns or fails as {@link inspect} does.
   * @param what shown in the message "waiting for …".
   */
  async reports(what: string): Promise<MemberReport[]> {
    const { asked, reports } = await this.askMembers(what)
    if (reports.every(({ leader }) => leader === undefined)) this.doubt(asked, reports.some(hasState))
    return reports
  }

  /** Like {@link reports}, whatever state the cluster is in. */
  async askMembers(what: string): Promise<{ asked: MemberReportResult[]; reports: MemberReport[] }> {
    const asked = await this.useAdmin((admin) => this.wait(what, admin.reports()))
    const reports = asked.flatMap(({ report }) => report ?? [])
    if (reports.length === 0) this.failWithoutReports(asked)
    return { asked, reports: reports.sort((a, b) => b.lastApplied - a.lastApplied) }
  }

  /** Ends a command that got no report. A member that denies the permission has responded, so its error is passed on. */
  failWithoutReports(asked: readonly MemberReportResult[]): never {
    for (const { error } of asked) if (CopycatError.is(error, 'COPYCAT_FORBIDDEN')) throw error
    this.nameCluster()
    throw new CommandFailure('No member is responding. Run `copycat status` to see why.')
  }

  /** Awaits a promise, and prints progress messages if that takes long. Pass a function if `what` changes meanwhile. */
  async wait<T>(what: string | (() => string), answer: Promise<T>): Promise<T> {
    const waiting = new AbortController()
    void this.showProgress(typeof what === 'string' ? () => what : what, waiting.signal)
    try {
      return await answer
    } finally {
      waiting.abort()
    }
  }

  /**
   * Waits for a change of the cluster.
   * @throws {CommandFailure} with `ExitCode.unknown` if the call failed but the change may have taken effect.
   */
  async change<T>(what: string | (() => string), change: Promise<T>): Promise<T> {
    try {
      return await this.wait(what, change)
    } catch (error) {
      if (!CopycatError.is(error) || error.outcome === 'not-applied') throw error

      const text = `${failureText(error)} The change may have taken effect.`
      throw new CommandFailure(text, ExitCode.unknown, { cause: error })
    }
  }

  /** Asks for confirmation before an irreversible action. */
  async confirm(warning: string, isConfirmed: boolean | undefined): Promise<void> {
    if (isConfirmed === true) return

    const { terminal } = this
    this.notify(warning)
    if (!terminal.isInteractive) throw new CommandFailure('Nothing was changed. Add --yes if this is what you want.')

    const answer = await terminal.ask('Type yes to continue: ')
    if (answer.trim().toLowerCase() !== 'yes') throw new CommandFailure('Nothing was changed.')
  }

  /** Runs `use` with the clients of the cluster, and closes them afterwards. */
  async useClients<T>(use: (clients: ClusterClients) => Promise<T>): Promise<T> {
    await using clients = new ClusterClients(await openConnection(this.options, this.terminal.env), this.terminal.env)
    this.origin = clients.origin

    const reason = await clients.unreachableReason()
    if (reason !== undefined) {
      this.nameCluster()
      throw new CommandFailure(`The cluster cannot be reached because ${reason}.`)
    }

    try {
      return await use(clients)
    } catch (error) {
      const cause = error instanceof CommandFailure ? error.cause : error
      const isOtherCluster = cause instanceof ConfigurationError && cause.option === 'clusterId'
      const isUnanswered = CopycatError.is(cause) && noAnswer.test(cause.code)
      if (isUnanswered) await this.noteLostMajority(clients.admin(diagnosisTimeout))
      if (isOtherCluster || isUnanswered) this.nameCluster()
      throw error
    }
  }

  /** Says, once, which cluster the command is talking to and why. A cluster that does not answer is often the wrong one. */
  nameCluster(): void {
    if (this.origin === undefined || this.hasNamedCluster) return

    this.hasNamedCluster = true
    this.notify(`This command is using ${this.origin}.`)
  }

  private async noteLostMajority(admin: AdminClient): Promise<void> {
    const lost = lostMajorityText(await admin.reports())
    if (lost !== undefined) this.notify(lost)
  }

  private async checkLeader(admin: AdminClient): Promise<void> {
    try {
      await admin.confirmLeader()
    } catch (error) {
      if (!CopycatError.is(error, 'COPYCAT_TIMEOUT')) throw error

      const asked = await admin.reports()
      const reports = asked.flatMap(({ report }) => report ?? [])
      if (reports.length === 0) throw error
      this.doubt(asked, reports.every(hasState))
    }
  }

  /** Warns that the result may be out of date, or ends the command if it can't be known at all. */
  private doubt(asked: readonly MemberReportResult[], isKnown: boolean): void {
    const lost = lostMajorityText(asked)
    const reason = lost ?? diagnose(asked).summary
    if (!isKnown || lost !== undefined)
      throw new CommandFailure(`${reason} What the cluster holds is not known. Run \`copycat status\` for details.`)

    this.notify(`${reason} The following may be out of date or incomplete.`)
    this.exitCode = ExitCode.failed
  }

  private async showProgress(describe: () => string, signal: AbortSignal): Promise<void> {
    try {
      await delay(firstProgressDelay, undefined, { signal, ref: false })
      this.nameCluster()
      for (let seconds = firstProgressDelay / 1_000; ; seconds += progressInterval / 1_000) {
        this.terminal.writeError(`waiting for ${describe()} (${seconds} s)\n`)
        await delay(progressInterval, undefined, { signal, ref: false })
      }
    } catch {
      // The delay was aborted because the awaited promise has settled.
    }
  }
}

function lostMajorityText(asked: readonly MemberReportResult[]): string | undefined {
  const lost = diagnose(asked).problems.find(({ advice }) => advice === lostDataAdvice)
  return lost && `The majority is lost: ${lost.message}. ${lostDataAdvice}`
}

function hasState({ lastApplied }: MemberReport): boolean {
  return lastApplied > 0
}
