import { setTimeout as delay } from 'node:timers/promises'
import { AdminClient, type AdminClientOptions } from '@copycat/client'
import { formatAddress } from '@copycat/protocol'
import { type AdminMethods, isSameAddress } from '@copycat/protocol/internal'
import { onDialingMember } from '@copycat/raft/internal'
import { type Address, type Transport, TransportError } from '@copycat/transport'
import { CopycatError, TimeoutError } from '@copycat/utils'
import { invalidToken, unreachableAddress } from './errors.ts'
import type { JoinToken } from './join-token.ts'
import { isLoopback } from './member-list.ts'

/** Milliseconds in which a member must answer. Somebody is probably waiting in front of a set-up page. */
const answerTimeout = 3_000

/** Milliseconds in which the members dial the address of one that they have lost. They try about once a second. */
const dialTimeout = 3_000

/** Milliseconds that the cluster gets to assign an id, which is enough for several elections. */
const assignTimeout = 5_000

type Assignment = ReturnType<AdminMethods['assignId']>

class JoiningClient extends AdminClient {
  assignId(address: Address): Promise<Assignment> {
    return this.call('assignId', [address], { timeout: assignTimeout })
  }
}

/** Where the members reach a joining machine, and where it listens for them. */
export interface JoiningMachine {
  readonly address: Address
  readonly listen: Address
}

/**
 * Asks the cluster of a token for a member id. Meanwhile this machine listens, and the leader connects to it, so everything that
 * can be wrong with the token or the address shows here, before anything is stored.
 * @throws (rejects) `COPYCAT_INVALID_TOKEN`, `COPYCAT_UNREACHABLE_ADDRESS`; {TransportError} for a wrong secret, an unreachable
 * cluster or a port in use; {TimeoutError} if the cluster has no majority.
 */
export async function requestId(
  transport: Transport,
  token: JoinToken,
  { address, listen }: JoiningMachine,
): Promise<Assignment> {
  // If the token lists this address, this machine is replacing that member.
  const listed = token.addresses.filter((each) => !isSameAddress(each, address))
  checkLoopback(address, listed)

  let wasReached = false
  let dialedBy: Address | undefined
  const listener = await transport.listen(listen, (connection) => {
    wasReached = true
    onDialingMember(connection, (member) => {
      dialedBy = member
    })
  })

  try {
    const options = { transport, clusterId: token.clusterId, timeout: answerTimeout }
    const members = await findAnsweringMembers(listed, options).catch(async (error: unknown) => {
      if (!CopycatError.is(error, 'COPYCAT_TRANSPORT_CONNECT_FAILED')) throw error

      // An old token may name no member that still runs. But if this machine replaces one, the others keep dialing its address.
      for (let left = dialTimeout; dialedBy === undefined && left > 0; left -= 50) await delay(50)
      if (dialedBy !== undefined) return findAnsweringMembers([dialedBy], options)

      if (listed.length > 0) throw error
      throw unreachableAddress(
        `${formatAddress(address)} is the address of the token's only member, and no other member has connected to it. Give each `
          + 'member its own address, at which the others can reach it. To replace that member, get a new token from another one',
      )
    })

    await using client = new JoiningClient({ ...options, members })
    const assignment = await client.assignId(address).catch((error: unknown) => {
      throw explainError(error)
    })

    if (wasReached) return assignment
    throw unreachableAddress(`${formatAddress(address)} leads to another machine. Give each member its own address`)
  } finally {
    await listener.close()
  }
}

/** On another machine, a loopback address leads to that machine itself. So either all members have one, or none. */
function checkLoopback(own: Address, members: readonly Address[]): void {
  const other = members.find(({ host }) => isLoopback(host) !== isLoopback(own.host))
  if (other === undefined) return

  throw unreachableAddress(
    isLoopback(own.host)
      ? `${formatAddress(own)} is a loopback address, which the other members cannot reach. Use this machine's host name`
      : `the token's member has the loopback address ${formatAddress(other)}, which other machines cannot reach. Restart it with `
          + 'its host name or IP address, and get a new token',
  )
}

/**
 * The addresses at which members answer: some of these, and others that they know.
 * @throws (rejects) the most telling error, if there are none.
 */
async function findAnsweringMembers(
  members: readonly Address[],
  options: Omit<AdminClientOptions, 'members'>,
): Promise<Address[]> {
  await using client = members.length === 0 ? undefined : new AdminClient({ ...options, members })
  const asked = (await client?.reports()) ?? []
  const answering = asked.filter(({ report }) => report !== undefined).map(({ address }) => address)
  if (answering.length > 0) return answering

  for (const { address, error } of asked) {
    const place = formatAddress(address)
    if (CopycatError.is(error, 'COPYCAT_TRANSPORT_AUTHENTICATION') || CopycatError.is(error, 'COPYCAT_FORBIDDEN'))
      throw wrongSecret(`the member at ${place} rejected the secret`, error)
    if (CopycatError.is(error, 'COPYCAT_CONFIGURATION'))
      throw invalidToken(`${place} now belongs to another cluster than the token`)
  }

  const reasons = asked.map(({ address, error }) => `${formatAddress(address)}: ${error?.message}`).join('; ')
  const advice = 'Check that the cluster is running, and that no firewall is blocking its port'
  throw new TransportError(
    'COPYCAT_TRANSPORT_CONNECT_FAILED',
    `no member in the join token is responding (${reasons}). ${advice}`,
  )
}

function explainError(error: unknown): unknown {
  if (CopycatError.is(error, 'COPYCAT_FORBIDDEN')) return wrongSecret('the leader uses a secret that this machine lacks', error)
  if (CopycatError.is(error, 'COPYCAT_UNREACHABLE_ADDRESS'))
    return unreachableAddress(`${error.message}. Check this machine's address, and that no firewall is blocking its port`)
  if (!CopycatError.is(error, 'COPYCAT_TIMEOUT') && !CopycatError.is(error, 'COPYCAT_INDETERMINATE')) return error

  const message =
    'the cluster cannot admit a member without a majority of its voters. Start them, and try again. '
    + 'If they are gone for good, the log of a surviving member says how to recover'
  return new TimeoutError(message, { outcome: 'not-applied', cause: error })
}

function wrongSecret(problem: string, cause: unknown): TransportError {
  const message = `${problem}. If the secret has changed since the join token was made, get a new token`
  return new TransportError('COPYCAT_TRANSPORT_AUTHENTICATION', message, { cause })
}
