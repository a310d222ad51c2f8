import type { RaftClientOptions } from '@copycat/client'
import type { ResourceType } from '@copycat/core'
import type { Member } from '@copycat/protocol'
import { type AnyReplicaOptions, loadResources } from '@copycat/replica'
import { Storage } from '@copycat/storage'
import { TcpTransport } from '@copycat/transport-tcp'
import { ConfigurationError, definedOptions, loggerOf, type LoggerTarget, warningLogger } from '@copycat/utils'
import { allResources } from '../all-resources.ts'
import { createIgnoredDirectory, ensureLocalCluster, type LocalCluster, readLocalCluster } from '../environment/local-cluster.ts'
import { isLoopback } from '../environment/member-list.ts'
import type { Placement } from '../environment/placement.ts'
import { secretsOf, type Settings, variables } from '../environment/settings.ts'
import { SharedDirectory } from '../environment/shared-directory.ts'
import type { OpenCopycatOptions } from './options.ts'

/** One call of `openCopycat`, with what the environment has added. */
export interface Request {
  readonly options: OpenCopycatOptions
  readonly settings: Settings
  readonly placement: Placement
}

/** The transport and the options from which this process opens its client or member. */
export interface Plan {
  readonly transport: TcpTransport
  readonly client: RaftClientOptions
  /** Absent: the process never runs a member. */
  readonly member?: { readonly options: AnyReplicaOptions; readonly directory: SharedDirectory }
}

/** Options of `openCopycat` that must not be passed on to `CopycatReplica`, in addition to those in {@link variables}. */
const ownOptions = ['tls', 'secrets', 'insecure', 'role', 'waitForCluster', 'handleSignals', 'drainTimeout']

/**
 * Builds the transport and the options of client and member. For a member, it also creates the directory.
 * @throws (rejects) {ConfigurationError}
 */
export async function planOf(request: Request): Promise<Plan> {
  const { options, settings, placement } = request
  const { members, secret = settings.secret }: Partial<LocalCluster> & Pick<LocalCluster, 'members'> =
    placement.kind === 'local' ? await localClusterOf(placement.dataDir, options) : placement
  const logger = options.logger ?? warningLogger()
  const transport = transportOf({ ...settings, ...definedOptions({ secret }) } as Settings, options, members, logger)
  const { sessionTimeout, callTimeout, recovery, name, serializer, connectTimeout, requestTimeout } = options
  const { clusterId, bootstrap, join, restore, ignoreHashesBefore } = settings
  // In development, compilers often block the event loop, so warn only about stalls long enough to end the session.
  const { stallThreshold = placement.kind === 'local' ? (sessionTimeout ?? 5_000) : undefined } = options
  const shared = { stallThreshold, sessionTimeout, callTimeout, recovery, name, serializer, connectTimeout, requestTimeout }
  const client = definedOptions({ ...shared, members, clusterId, transport, logger }) as RaftClientOptions
  if (placement.kind === 'client' || options.role === 'client') return { transport, client }
  const place =
    placement.kind === 'local'
      ? { memberId: 1, upgradeAfter: options.upgradeAfter ?? 0, bootstrap: 'local' }
      : { memberId: placement.memberId, listen: placement.listen, bootstrap }
  const tuning = Object.entries(options).filter(([option]) => !ownOptions.includes(option) && !(option in variables))
  const replica = definedOptions({
    ...Object.fromEntries(tuning),
    ...place,
    members,
    stallThreshold,
    clusterId,
    join,
    logger,
    restore,
    ignoreHashesBefore,
    transport,
    storage: new Storage({ directory: placement.dataDir }),
    resources: await resourcesOf(options),
    openTimeout: options.openTimeout ?? Infinity,
  }) as AnyReplicaOptions
  await createIgnoredDirectory(placement.dataDir)
  return { transport, client, member: { options: replica, directory: new SharedDirectory(placement.dataDir) } }
}

async function localClusterOf(directory: string, { role }: OpenCopycatOptions): Promise<LocalCluster> {
  const local = role === 'client' ? readLocalCluster(directory) : await ensureLocalCluster(directory)
  if (local !== undefined) return local
  const rule = `must list the members for a client, unless the application was started here before (${directory} has no cluster)`
  throw new ConfigurationError(variables.members, undefined, rule)
}

function transportOf(
  settings: Settings,
  options: OpenCopycatOptions,
  members: readonly Member[],
  logger: LoggerTarget,
): TcpTransport {
  const { tls, insecure } = options
  const secrets = { ...options.secrets, ...secretsOf(settings) }
  const hasSecrets = Object.keys(secrets).length > 0
  if (!hasSecrets && tls === undefined && insecure !== true && !members.every(({ host }) => isLoopback(host))) {
    const rule = 'must be the same random text on all instances, such as the output of `openssl rand -hex 32`'
    throw new ConfigurationError(variables.secret, undefined, rule)
  }
  return new TcpTransport({
    ...(hasSecrets && { secrets }),
    ...(tls !== undefined && { tls }),
    ...(insecure !== undefined && { insecure }),
    logger: loggerOf(logger, 'transport'),
  })
}

async function resourcesOf({ resources = [], thread }: OpenCopycatOptions): Promise<readonly (ResourceType | URL)[]> {
  const own = thread === 'worker' ? resources : await loadResources(resources)
  return [...new Set([...allResources, ...own])]
}

/**
 * The log line that says whether this process is a member or a client, and why.
 * @param owner pid of the process that runs the member, if another one does.
 */
export function describePlace({ options, placement }: Request, owner?: number): string {
  if (placement.kind === 'client') return `is a client, because ${placement.reason}`
  const { dataDir } = placement
  if (options.role === 'client') return `is a client of the local cluster in ${dataDir}, because its option role is 'client'`
  if (owner !== undefined) {
    const member = placement.kind === 'member' ? `member ${placement.memberId}` : 'the member'
    return `is a client, because process ${owner} runs ${member} in ${dataDir}; it adds no member, but can take over later`
  }
  if (placement.kind === 'member')
    return `is member ${placement.memberId}, because ${placement.reason}; its data is in ${dataDir}`
  return `runs alone, with its data in ${dataDir}; to add instances, set COPYCAT_MEMBERS, COPYCAT_SECRET and COPYCAT_DATA_DIR`
}
