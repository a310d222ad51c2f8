import assert from 'node:assert/strict'
import type { PeerIdentity } from '../transport.ts'
import { rejection } from './errors.ts'
import type { TransportCase, TransportSetup } from './transport-setup.ts'

type Credentials = Parameters<NonNullable<TransportSetup['createTransport']>>[0]

const current = 'the secret of the members'
const previous = 'the previous secret of the members'
const ofShop = 'the secret of the client shop'
const member: Credentials = { secrets: { members: [current] } }
const asMember: PeerIdentity = { role: 'member', name: '' }
const asShop: PeerIdentity = { role: 'client', name: 'shop' }

/** A peer's attempt to connect to member 1. */
interface Attempt {
  readonly peer: Credentials
  readonly listener?: Credentials
  /** The member that the peer is looking for. */
  readonly memberId?: number
  /** Absent: the attempt must fail. */
  readonly admitted?: PeerIdentity
}

/** Cases about who gets in, and as what. */
export const accessCases: readonly TransportCase[] = [
  attempt("a peer with the members' secret gets in as a member", { peer: member, admitted: asMember }),
  attempt('every secret in a list is accepted', { peer: { secrets: { members: [previous] } }, admitted: asMember }),
  attempt("a peer with a client's secret gets in as that client", {
    peer: { secrets: { clients: { shop: [ofShop] } } },
    admitted: asShop,
  }),
  attempt('a client that claims to be a member is still a client', {
    peer: { secrets: { members: [ofShop] } },
    admitted: asShop,
  }),
  attempt('a peer without a secret is rejected', { peer: {} }),
  attempt('a peer without a secret is rejected even if only members have one', { peer: {}, listener: member }),
  attempt('a peer with a wrong secret is rejected', { peer: { secrets: { members: ['the secret of another cluster'] } } }),
  attempt('a proof that is meant for another member is rejected', { peer: member, memberId: 2 }),
]

function attempt(name: string, { peer, listener, memberId = 1, admitted }: Attempt): TransportCase {
  const run = async ({ createTransport, host }: TransportSetup): Promise<void> => {
    assert.ok(createTransport, "the setup needs createTransport, unless the capability 'secrets' is listed as unsupported")

    const server = createTransport(listener ?? { secrets: { members: [current, previous], clients: { shop: [ofShop] } } })
    const client = createTransport(peer)
    const seen: unknown[] = []

    try {
      const { address, requiresProof } = await server.listen(
        { host, port: 0 },
        (connection) => {
          seen.push({ role: connection.identity?.role, name: connection.identity?.name })
          connection.handle(1, (_, respond) => respond?.([]))
        },
        { memberId: 1 },
      )

      const asking = client
        .connect(address, { memberId, timeout: 5000 })
        .then((connection) => connection.request(1, [], { timeout: 5000 }))
      if (admitted === undefined)
        assert.match(String((await rejection(asking)).code), /^COPYCAT_TRANSPORT_(AUTHENTICATION|HANDSHAKE)$/)
      else await asking

      assert.deepEqual(seen, admitted === undefined ? [] : [admitted])
      assert.equal(requiresProof, true, 'a server with secrets must report requiresProof')
    } finally {
      await Promise.all([client.close(), server.close()])
    }
  }

  return { name, needs: 'secrets', run }
}
