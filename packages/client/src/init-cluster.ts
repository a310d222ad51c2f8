import { formatAddress } from '@copycat/protocol'
import { clusterExists, initRefused, type InitStatus } from '@copycat/protocol/internal'
import type { Address } from '@copycat/transport'
import {
  checkBoolean,
  checkDuration,
  checkOptions,
  type Context,
  CopycatError,
  type Duration,
  type MemberId,
  TimeoutError,
} from '@copycat/utils'

/**
 * Options of `AdminClient.init`.
 * @inline
 */
export interface InitOptions {
  /**
   * Whether the cluster starts with the backup in the members' `restore` option. All of them must then have the same backup, and
   * otherwise none may have one.
   * @default false
   */
  readonly restore?: boolean | undefined
  /**
   * Milliseconds after which the call rejects. If it had reached all members, they may still create the cluster.
   * @default Infinity
   */
  readonly timeout?: Duration | undefined
  /** Called repeatedly with what the call is waiting for, as text. */
  readonly onWaiting?: ((reason: string) => void) | undefined
}

/** What {@link initCluster} needs of its client. */
interface InitPorts {
  /** The addresses of some members. The others come from their lists. */
  readonly addresses: readonly Address[]
  readonly context: Context
  call(address: Address, method: 'initStatus' | 'init', args: readonly unknown[]): Promise<unknown>
}

type Empty = Extract<InitStatus, { kind: 'empty' }> & { readonly address: Address }
type Founded = Extract<InitStatus, { kind: 'member' }>

/** The answers to one round of questions. */
interface Survey {
  readonly empty: Empty[]
  readonly founded: Founded[]
  /** Why a server has given no answer, by its address. */
  readonly silent: Map<string, string>
}

/** Milliseconds between two rounds of questions. */
const askAgainMillis = 100

/** The errors that a member which is starting or restarting causes. */
const temporary = /^COPYCAT_(TIMEOUT|TRANSPORT_(?!AUTHENTICATION).*)$/

/**
 * Creates a cluster in two steps. It first waits until all members are running, and checks that they are empty. Only then does it
 * allow each of them to bootstrap. They agree on the cluster among themselves, so it doesn't matter who else allows it.
 */
export async function initCluster(ports: InitPorts, options: InitOptions): Promise<string> {
  checkOptions(options, { restore: checkBoolean, timeout: true, onWaiting: true }, 'init(options)')
  const { context } = ports
  const timeout = checkDuration('timeout', options.timeout ?? Infinity, { allowInfinity: true })
  const end = context.monotonic() + timeout

  let founders: readonly Empty[] | undefined
  const pause = async (reason: string): Promise<void> => {
    const outcome = founders === undefined ? 'not-applied' : 'unknown'
    if (context.monotonic() >= end) throw new TimeoutError(`still waiting for ${reason} after ${timeout} ms`, { outcome })

    options.onWaiting?.(reason)
    await new Promise<void>((resolve) => void context.timer(context.monotonic() + askAgainMillis, resolve))
  }

  while (founders === undefined) {
    const survey = await surveyAll(ports)
    checkMayCreate(survey, options.restore === true)

    const missing = missingMembers(survey)
    if (missing.length === 0) founders = survey.empty
    else await pause(missing.join('; '))
  }

  for (let waiting = founders; ;) {
    // A member that restarts forgets the permission, so it is repeated.
    await Promise.allSettled(
      waiting.map(({ address, incarnation, backup }) => ports.call(address, 'init', [incarnation, backup])),
    )

    const addresses = founders.map(({ address }) => address)
    const survey = await surveyOf(ports, addresses)
    checkAreFounders(survey, founders)

    const ready = survey.founded.filter(({ hasLeader }) => hasLeader)
    if (ready.length === founders.length) return ready[0]!.clusterId

    waiting = survey.empty
    await pause(survey.silent.size === 0 ? 'the members to start the cluster' : [...survey.silent.values()].join('; '))
  }
}

async function surveyOf(ports: InitPorts, addresses: readonly Address[]): Promise<Survey> {
  const survey: Survey = { empty: [], founded: [], silent: new Map() }

  const ask = async (address: Address): Promise<void> => {
    const place = formatAddress(address)
    try {
      const status = (await ports.call(address, 'initStatus', [])) as InitStatus
      if (status.kind === 'empty') survey.empty.push({ ...status, address })
      else if (status.kind === 'member') survey.founded.push(status)
      else survey.silent.set(place, `${place} (it is opening its directory, or checking its backup)`)
    } catch (error) {
      if (CopycatError.is(error, 'COPYCAT_PROTOCOL'))
        throw initRefused(`${place} runs an older release, whose members create their cluster when they start`)
      if (!CopycatError.is(error) || !temporary.test(error.code)) throw error
      survey.silent.set(place, `${place} (${error.message})`)
    }
  }

  await Promise.all(addresses.map(ask))
  return survey
}

/** Asks the given addresses, and then the members that their answers list. */
async function surveyAll(ports: InitPorts): Promise<Survey> {
  const given = await surveyOf(ports, ports.addresses)
  const isAsked = (address: Address): boolean => ports.addresses.some((each) => formatAddress(each) === formatAddress(address))
  const others = (given.empty[0]?.members ?? []).filter((member) => !hasAnswered(given, member.id) && !isAsked(member))
  const listed = await surveyOf(ports, others)

  return {
    empty: [...given.empty, ...listed.empty],
    founded: [...given.founded, ...listed.founded],
    silent: new Map([...given.silent, ...listed.silent]),
  }
}

function hasAnswered({ empty }: Survey, id: MemberId): boolean {
  return empty.some(({ memberId }) => memberId === id)
}

/** What keeps the survey from being complete, as text. An address that no member lists counts too, because it may have data. */
function missingMembers(survey: Survey): string[] {
  if (survey.silent.size > 0) return [...survey.silent.values()]

  const absent = survey.empty[0]!.members.filter(({ id }) => !hasAnswered(survey, id))
  return absent.map((member) => `member ${member.id} (another member answers at ${formatAddress(member)})`)
}

/** @throws {CopycatError} `COPYCAT_INIT_REFUSED` */
function checkMayCreate({ empty, founded }: Survey, isRestore: boolean): void {
  const [withData] = founded
  if (withData !== undefined)
    throw clusterExists(`member ${withData.memberId} already has the data of cluster`, withData.clusterId)

  const listOf = ({ members }: Empty): string =>
    members
      .map(({ id }) => id)
      .sort((a, b) => a - b)
      .join(', ')

  for (const member of empty) {
    const first = empty[0]!
    const name = `member ${member.memberId}`
    if (listOf(member) !== listOf(first))
      throw initRefused(`${name} lists the members ${listOf(member)}, but member ${first.memberId} lists ${listOf(first)}`)
    if (empty.some(({ memberId, incarnation }) => memberId === member.memberId && incarnation !== member.incarnation))
      throw initRefused(`two servers have the id ${member.memberId}`)

    if (isRestore && member.backup === '') throw initRefused(`${name} has no backup in COPYCAT_RESTORE (option restore)`)
    if (!isRestore && member.backup !== '')
      throw initRefused(`${name} has a backup in COPYCAT_RESTORE (option restore). Add --restore, or start it without the backup`)
    if (member.backup !== first.backup) throw initRefused(`${name} and member ${first.memberId} have different backups`)
  }
}

/** A member that has lost its disk since the first step may have served the new cluster, so it must not create another one. */
function checkAreFounders({ empty, founded }: Survey, founders: readonly Empty[]): void {
  const joined = founded.find((member) => founders.some(({ incarnation }) => !member.founders.includes(incarnation)))
  if (joined !== undefined) throw clusterExists(`member ${joined.memberId} has joined the existing cluster`, joined.clusterId)

  const isSame = (one: Empty, other: Empty): boolean => one.incarnation === other.incarnation && one.backup === other.backup
  const changed = empty.find((member) => !founders.some((founder) => isSame(founder, member)))
  if (changed === undefined) return

  const message = `the directory or the backup of member ${changed.memberId} was replaced while the cluster was being created`
  throw new CopycatError('COPYCAT_INDETERMINATE', message, { outcome: 'unknown' })
}
