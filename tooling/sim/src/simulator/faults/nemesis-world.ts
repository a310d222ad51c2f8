import type { MemberId } from '@copycat/utils'
import type { Scheduler, SeededRandom, SimNetwork, FaultAtlas } from '../../env/index.ts'
import type { SimClient } from '../cluster/sim-client.ts'
import type { SimServer } from '../cluster/sim-server.ts'
import type { Invariant } from '../invariants.ts'

/** The parts of the simulation run that the `Nemesis` (the fault injector) needs. */
export interface NemesisWorld {
  readonly scheduler: Scheduler
  readonly network: SimNetwork
  readonly atlas: FaultAtlas
  /** Session timeout of the clients, in milliseconds. */
  readonly sessionTimeout: number
  readonly servers: readonly SimServer[]
  readonly clients: readonly SimClient[]
  readonly seed: number
  /** Whether servers take seconds to install a snapshot. */
  readonly hasSlowInstalls: boolean
  /** Starts a server again after `millis` milliseconds, unless it is running by then. */
  revive(server: SimServer, millis: number): void
  /** Starts a client again after `millis` milliseconds. */
  reviveClient(client: SimClient, millis: number): void
  /** Kills a server's process, or cuts the power of its machine. */
  end(server: SimServer, how: 'kill' | 'power'): void
  /** Whether a server could lose everything that it has stored without violating a guarantee of the cluster. */
  mayLoseWrites(server: SimServer): boolean
  /** Called when a fault has replaced a server's disk by an older copy. */
  hasLostWrites(server: SimServer): void
  /** Called before an operator asks to promote a member. */
  promoting(id: MemberId): void
  /** Sends random bytes to a server's port. @returns whether a client could send them. */
  garbage(server: SimServer, random: SeededRandom): boolean
  /** Reports a violated invariant, and ends the run. */
  fail(invariant: Invariant, text: string): void
  setBuggify(isOn: boolean): void
  /** Whether every server has run as a member of the cluster at least once. */
  isBootstrapped(): boolean
}
