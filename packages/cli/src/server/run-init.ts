import { resolve } from 'node:path'
import { AdminClient } from '@copycat/client'
import {
  completeSettings,
  createTransport,
  placementOf,
  readMemberFile,
  secretsOf,
  type Settings,
  SharedDirectory,
  withSource,
} from '@copycat/open/internal'
import type { Member } from '@copycat/protocol'
import { initRefused } from '@copycat/protocol/internal'
import { initDirectory } from '@copycat/raft/internal'
import { Storage } from '@copycat/storage'
import { CopycatError, silentLogger, SystemContext } from '@copycat/utils'
import type { Cli } from '../cli.ts'
import { transportModule } from '../connection.ts'
import { ExitCode } from '../exit-code.ts'
import { CommandFailure } from '../failure.ts'
import { readAll, type ServerAccess, type ServerFlags } from './settings.ts'

/** Options of `copycat init` on the command line. */
export interface InitFlags extends Pick<ServerFlags, 'config' | 'id' | 'address'> {
  readonly restore?: boolean
  /** In seconds. */
  readonly timeout?: number
}

/** The settings of a member, as `copycat init` has read them. */
interface Given {
  readonly settings: Settings
  readonly access: ServerAccess['transport']
  /** The `secrets` of the configuration file. */
  readonly secrets: ServerAccess['transport']['secrets']
}

/** Creates a cluster: over the network if its members are running, or in the directory of a sole member that is not. */
export async function runInit(cli: Cli, { restore = false, timeout = Infinity, ...flags }: InitFlags): Promise<void> {
  const { file, settings, access } = readAll(flags, cli.options, cli.terminal.env)
  const given = { settings, access: access.transport, secrets: file.secrets }
  if (typeof settings.join === 'object')
    throw initRefused(`this machine has a token in ${settings.sources.join}, so it joins an existing cluster`)

  const inDirectory = await initStoppedMember(cli, given, restore).catch((error: unknown) => {
    throw withSource(error, settings)
  })
  if (inDirectory !== undefined) {
    const { clusterId, dataDir } = inDirectory
    const next = restore ? 'Start its member with the same COPYCAT_RESTORE to load the backup.' : 'You can start its member now.'
    return cli.print({ clusterId }, `Created cluster ${clusterId} in ${dataDir}. ${next}\n`)
  }

  let reason = 'the members'
  const onWaiting = (current: string): void => {
    reason = current
  }
  const creating = useAdmin(cli, given, (admin) => admin.init({ restore, timeout: timeout * 1_000, onWaiting }))
  const clusterId = await cli.change(() => reason, creating)
  cli.print({ clusterId }, `${restore ? 'Restored the backup as' : 'Created'} cluster ${clusterId}.\n`)
}

/** @returns undefined unless these are the settings of a sole member, and it is not running. */
async function initStoppedMember(
  cli: Cli,
  given: Given,
  isRestore: boolean,
): Promise<{ readonly clusterId: string; readonly dataDir: string } | undefined> {
  const { members, address, dataDir, restore, memberId } = given.settings
  const isSole = members === undefined ? address !== undefined : members.length === 1
  if (!isSole || dataDir === undefined) return undefined

  const { env } = cli.terminal
  const isListedOnly = address === undefined && memberId === undefined
  if (isListedOnly && placementOf(given.settings, { env }).kind !== 'member') return undefined
  if ((await new SharedDirectory(resolve(dataDir)).owner()) !== undefined) return undefined

  // The same settings may be those of a member that is running on another machine.
  const asked = await useAdmin(cli, given, (admin) => admin.reports())
  if (asked.some(({ error }) => !CopycatError.is(error) || isAnswer(error))) return undefined

  if (isRestore && restore === undefined) throw initRefused('there is no backup in COPYCAT_RESTORE')
  if (!isRestore && restore !== undefined) throw initRefused('there is a backup in COPYCAT_RESTORE. Add --restore, or unset it')

  const settings = await completeSettings(given.settings, given.secrets === undefined ? {} : { secrets: given.secrets })
  const placement = placementOf(settings, { env })
  if (placement.kind !== 'member') return undefined

  try {
    const clusterId = await initDirectory({
      ...(restore !== undefined && { restore }),
      ...(given.settings.clusterId !== undefined && { clusterId: given.settings.clusterId }),
      memberId: placement.memberId,
      members: placement.members,
      join: settings.join === true,
      storage: new Storage({ directory: placement.dataDir }),
      context: new SystemContext(),
      logger: silentLogger,
    })
    return { clusterId, dataDir: placement.dataDir }
  } catch (error) {
    // The member has been started meanwhile.
    if (CopycatError.is(error, 'COPYCAT_STORAGE_LOCKED')) return undefined
    throw error
  }
}

/** Whether a server is listening, although it has refused this command. */
function isAnswer({ code }: CopycatError): boolean {
  return ['COPYCAT_TRANSPORT_AUTHENTICATION', 'COPYCAT_TRANSPORT_HANDSHAKE', 'COPYCAT_FORBIDDEN'].includes(code)
}

async function useAdmin<T>(cli: Cli, { settings, access, secrets }: Given, use: (admin: AdminClient) => Promise<T>): Promise<T> {
  const stored = settings.dataDir === undefined ? undefined : readMemberFile(settings.dataDir)
  const first = settings.address && [{ id: 1, ...settings.address }]
  const members: readonly Member[] | undefined = settings.members ?? first ?? stored?.members
  if (members === undefined) {
    const text = 'Name the members with COPYCAT_MEMBERS, --members, --address or --config. For development, use `copycat dev`.'
    throw new CommandFailure(text, ExitCode.usage)
  }

  const own = secretsOf({ ...settings, ...(stored && { stored: { secrets: stored.secrets, hasMembers: false } }) }, secrets)
  const options = { ...access, ...(own && { secrets: own }), logger: silentLogger }
  const transport = await createTransport(await transportModule(cli.options), options)
  try {
    await using admin = new AdminClient({ members, transport })
    return await use(admin)
  } finally {
    await transport.close()
  }
}
