import type { ClientCore } from '@copycat/client/internal'
import type { StateMachineRuntime } from '@copycat/state-machine/runtime'
import { SeededRandom } from '../../env/index.ts'
import { CopycatError, type MemberId, type SessionId } from '@copycat/utils'
import type { ClientWorld } from '../cluster/sim-client.ts'
import type { Workload, WorkloadPorts } from '../workload/workload.ts'
import { CountedClient, isCausedByFaults } from './counted-client.ts'
import { errorText } from '../error-text.ts'
import { SessionTally } from './session-tally.ts'
import { type SimulatedClient, simulatedClient } from './simulated-client.ts'

/** Milliseconds between two checks whether the run is over. */
const pollMillis = 50

/** On average, a client closes its session after this many calls of the user's workload function. */
const roundsPerSession = 200

/** The parts of a {@link UserWorkload}. */
export interface UserWorkloadSettings {
  readonly seed: number
  /** Number of concurrent calls of the workload function in each client. */
  readonly loops: number
  /** Longest pause between two calls of the workload function, in milliseconds. */
  readonly thinkMillis: number
  /** The user's function. It is called again and again. */
  readonly round: (client: SimulatedClient, session: CountedClient) => Promise<void>
  readonly machine: (label: string, id: MemberId | undefined) => StateMachineRuntime
  /** Compares the states of the servers at the end. @returns the number of commands that took effect, for each session. */
  readonly settle: () => ReadonlyMap<SessionId, number>
}

/** Clients that call a function of the user again and again. They open a new session when the previous one has ended. */
export class UserWorkload implements Workload {
  readonly counts: SessionTally = new SessionTally()
  private readonly settings: UserWorkloadSettings
  private readonly ports: WorkloadPorts

  constructor(settings: UserWorkloadSettings, ports: WorkloadPorts) {
    this.settings = settings
    this.ports = ports
  }

  machine(label: string, id?: MemberId): StateMachineRuntime {
    return this.settings.machine(label, id)
  }

  async program(world: ClientWorld): Promise<void> {
    const random = SeededRandom.of(this.settings.seed, 'rounds', world.name)
    while (world.mayStart) {
      const client = await this.open(world)
      if (client === undefined) continue

      const session = new CountedClient(client, world, this.counts, this.ports)
      const state = { isClosing: false }
      const loops = Array.from({ length: this.settings.loops }, (_, at) =>
        this.loop(session, simulatedClient(world, session, at), world, random, state),
      )
      await Promise.race([Promise.all(loops), this.waitUntilEnded(session, world)])
      await client.close()
    }
  }

  /** After the run: checks that the servers are equal and that clients were told the truth. */
  end(): void {
    const wrong = this.counts.compare(this.settings.settle())
    if (wrong !== undefined) this.ports.fail(wrong.invariant, wrong.text)
  }

  private async open(world: ClientWorld): Promise<ClientCore | undefined> {
    try {
      return await world.open()
    } catch (error) {
      if (!CopycatError.is(error)) this.ports.fail('uncaught', `${world.name} cannot open: ${errorText(error)}`)
      await world.sleep(100)
      return undefined
    }
  }

  private async loop(
    session: CountedClient,
    client: SimulatedClient,
    world: ClientWorld,
    random: SeededRandom,
    state: { isClosing: boolean },
  ): Promise<void> {
    while (!session.hasEnded && !state.isClosing) {
      await world.sleep(1 + random.integer(this.settings.thinkMillis))
      if (session.hasEnded || state.isClosing) return

      try {
        await this.settings.round(client, session)
      } catch (error) {
        if (!isCausedByFaults(error)) this.ports.fail('workload', `${client.name}: ${errorText(error)}`)
      }

      // Sometimes close the session. All its loops then finish their current call of the workload and stop.
      if (random.chance(1, roundsPerSession)) state.isClosing = true
    }
  }

  /** Resolves when the session has ended and no operation is pending. Unfinished calls of the workload then never continue. */
  private async waitUntilEnded(session: CountedClient, world: ClientWorld): Promise<void> {
    while (!session.hasEnded || session.open > 0) await world.sleep(pollMillis)
  }
}
