import { readFileSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import {
  clientSettings,
  createTransport,
  decodeTextFile,
  type Environment,
  environmentFor,
  findLocalDirectory,
  type GivenSettings,
  LocalClusterTransport,
  type LocalDirectory,
  localMember,
  mistakeInSecret,
  readLocalCluster,
  readSettings,
  secretsOf,
  type Settings,
  SharedDirectory,
  shownFileName,
} from '@copycat/open/internal'
import { formatAddress, type MemberAddress } from '@copycat/protocol'
import type { Transport } from '@copycat/transport'
import type { TcpTransportOptions } from '@copycat/transport-tcp'
import { definedOptions, silentLogger } from '@copycat/utils'
import { type Command, Option } from 'commander'
import { looksLikeSecret } from '@copycat/utils/internal'
import { ExitCode } from './exit-code.ts'
import { CommandFailure } from './failure.ts'

/** The cluster's addresses, and the credentials. */
export interface ConnectionOptions {
  readonly members?: string
  readonly dataDir?: string
  readonly clusterId?: string
  readonly secretFile?: string
  readonly client?: string
  readonly transport?: string
  readonly tls?: boolean
  readonly tlsCa?: string
  readonly tlsCert?: string
  readonly tlsKey?: string
  readonly tlsServername?: string
}

/** The default address, for a local single-member cluster. */
const defaultMember = '127.0.0.1:5001'

/** Adds the {@link ConnectionOptions} to a command. */
export function addConnectionOptions(command: Command): void {
  const tls = (flags: string, text: string): Option => new Option(flags, text).implies({ tls: true })
  command
    .option(
      '--members <list>',
      `one or more members, as host:port,... (or COPYCAT_MEMBERS; default: the development cluster, or ${defaultMember})`,
    )
    .option('--data-dir <path>', 'data directory of the member on this machine (or COPYCAT_DATA_DIR)')
    .option('--cluster-id <id>', 'connect only to the cluster with this id (or COPYCAT_CLUSTER_ID)')
    .option('--secret-file <file>', 'file containing the secret (or the secret itself in COPYCAT_SECRET)')
    .option('--client <name>', 'client that the secret belongs to (or COPYCAT_CLIENT; default: the members)')
    .option('--transport <module>', 'file or package whose default export creates the transport (default: TCP)')
    .option('--tls', "verify the members' certificates")
    .addOption(tls('--tls-ca <file>', 'CA certificates to trust'))
    .addOption(tls('--tls-cert <file>', 'client certificate, if the members require one'))
    .addOption(tls('--tls-key <file>', 'private key for the client certificate'))
    .addOption(tls('--tls-servername <name>', "name in the members' certificates"))
}

/** How to reach a cluster: options for its clients. */
export interface Connection {
  readonly members: readonly MemberAddress[]
  readonly transport: Transport
  readonly clusterId?: string
}

/** A {@link Connection}, and what is known about its cluster. */
export interface OpenedConnection {
  readonly connection: Connection
  readonly secrets: TcpTransportOptions['secrets']
  /** A phrase that tells the user which cluster this is and why it was chosen. */
  readonly origin: string
  /** The directory of the local cluster, if it is that one. */
  readonly directory: SharedDirectory | undefined
}

/**
 * The addresses to ask, and the transport to do it with.
 * @throws {ConfigurationError} as the transport does.
 * @throws {CommandFailure} if a file cannot be read.
 */
export async function openConnection(options: ConnectionOptions, env: Environment): Promise<OpenedConnection> {
  const isChosenByDirectory = options.dataDir !== undefined && options.members === undefined
  const variables = isChosenByDirectory ? await environmentFor(options.dataDir, env) : env
  const given = clientSettings(readSettings(connectionSettings(options), variables))
  const isLocal = given.dataDir === undefined && given.members === undefined
  const found = isLocal ? findLocalDirectory() : { directory: resolve(given.dataDir ?? '') }
  const local = given.members === undefined && found.directory !== undefined ? readLocalCluster(found.directory) : undefined
  const directory = local && new SharedDirectory(found.directory!)

  const settings = { ...local, ...given }
  const { members = [directory === undefined ? defaultMember : localMember(directory.listening?.port)], clusterId } = settings
  const secrets = secretsOf(settings)

  const inner = await createTransport(await transportModule(options), {
    ...(secrets !== undefined && { secrets }),
    ...(options.tls === true && { tls: tlsOptions(options) }),
    logger: silentLogger,
  })
  const transport = directory === undefined ? inner : new LocalClusterTransport(directory, inner)

  const connection = { members, transport, ...(clusterId !== undefined && { clusterId }) }
  const origin = originOf(given, found, local !== undefined)
  const isRestricted = isChosenByDirectory && clusterId !== undefined && given.stored?.hasMembers !== true && local === undefined
  const restriction = isRestricted ? `, but only if it is the cluster of the member in ${found.directory}` : ''
  return { connection, secrets, origin: `${origin}${restriction}`, directory }
}

/**
 * Finds the module of `--transport` from the working directory, because it is the project's dependency and not this package's.
 * @throws (rejects) {CommandFailure} if there is no such package.
 */
export async function transportModule({ transport }: ConnectionOptions): Promise<URL | undefined> {
  if (transport === undefined) return undefined

  const { resolve: resolveImport } = await import('import-meta-resolve')
  try {
    if (statSync(transport, { throwIfNoEntry: false })?.isFile() === true) return pathToFileURL(transport)
    return new URL(resolveImport(transport, pathToFileURL('./').href))
  } catch (cause) {
    throw new CommandFailure(
      `--transport must name a file or an installed package: ${(cause as Error).message}.`,
      ExitCode.usage,
      { cause },
    )
  }
}

function originOf({ members, sources, dataDir, stored }: Settings, found: LocalDirectory, hasLocalCluster: boolean): string {
  const path = found.directory
  if (stored?.hasMembers === true) return `the cluster of the member in ${path}`
  if (members !== undefined) {
    const source = sources.members === 'members' ? '--members' : sources.members
    return `the cluster at ${members.map(formatAddress).join(', ')}, as set by ${source}`
  }

  const unset = 'neither --members nor COPYCAT_MEMBERS is set'
  if (path === undefined)
    return `the default address ${defaultMember}, because ${unset} and ${found.reason}. For development, ${found.advice}`
  if (hasLocalCluster) return `the local cluster in ${path}, because ${unset}`

  const dataDirSource = sources.dataDir === 'dataDir' ? '--data-dir' : sources.dataDir
  const searched = dataDir === undefined ? path : `${path} (${dataDirSource})`
  return `the default address ${defaultMember}, because ${unset} and there is no local cluster in ${searched}`
}

/**
 * Converts the connection flags to the settings that `COPYCAT_*` variables also set.
 * @throws {CommandFailure} if the secret file cannot be read.
 */
export function connectionSettings({ members, dataDir, clusterId, client, secretFile }: ConnectionOptions): GivenSettings {
  const secret = secretFile === undefined ? undefined : readSecrets(secretFile)
  return definedOptions({ members, dataDir, clusterId, client, secret }) as GivenSettings
}

/** Returns the secret in a file, or several with commas between them. */
function readSecrets(file: string): string {
  const text = readText(file).trim()
  const secrets = text.split(/\s*,\s*(?=\S)/)
  const mistake = secrets.map(mistakeInSecret).find((each) => each !== undefined)
  if (mistake === undefined) return text

  throw new CommandFailure(`The file ${file} must hold a secret, or several between commas, but it ${mistake}.`, ExitCode.usage)
}

/** The certificates that the options name. */
export function tlsOptions({
  tlsCa,
  tlsCert,
  tlsKey,
  tlsServername,
}: ConnectionOptions): NonNullable<TcpTransportOptions['tls']> {
  return {
    ...(tlsCa === undefined ? {} : { ca: readText(tlsCa) }),
    ...(tlsCert === undefined ? {} : { cert: readText(tlsCert) }),
    ...(tlsKey === undefined ? {} : { key: readText(tlsKey) }),
    ...(tlsServername === undefined ? {} : { servername: tlsServername }),
  }
}

/** @throws {CommandFailure} if the file cannot be read. */
export function readText(file: string): string {
  try {
    return decodeTextFile(readFileSync(file))
  } catch (error) {
    // The error would repeat the name, which may be the key or the secret itself.
    const { code, message } = error as NodeJS.ErrnoException
    throw new CommandFailure(
      `The file ${shownFileName(file)} cannot be read: ${looksLikeSecret(file) ? code : message}.`,
      ExitCode.usage,
    )
  }
}
