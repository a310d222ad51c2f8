import type { CopycatReplica } from '@copycat/replica'
import { describePlace, type Request } from './plan.ts'

/** Milliseconds after which a member that is still opening logs its role. By then it knows whether it got the directory lock. */
const announceDelay = 2_000

/** Milliseconds after which a member says what it is waiting for, once for each reason. */
const waitingDelay = 4_000

/** Tells the user about a member that is slow to open: first its role, and then what it is waiting for. */
export class OpeningProgress {
  // The request holds secrets. In a `#private` field, printing this object does not show them.
  readonly #request: Request
  private readonly announce: (line: string) => void
  private readonly roleLine: string
  private readonly roleTimer: NodeJS.Timeout
  private readonly waitingTimer: NodeJS.Timeout
  /** Reasons that differ only in their numbers are of one kind. */
  private readonly announcedKinds = new Set<string>()
  private hasAnnouncedRole = false

  constructor(request: Request, replica: CopycatReplica, announce: (line: string) => void) {
    this.#request = request
    this.announce = announce
    this.roleLine = describePlace(request)

    this.roleTimer = setTimeout(() => this.announceRole(), announceDelay)
    this.waitingTimer = setInterval(() => void this.announceWaiting(replica), waitingDelay)
  }

  /** Does nothing if the role has been announced already. */
  announceRole(): void {
    if (this.hasAnnouncedRole) return

    this.announce(this.roleLine)
    this.hasAnnouncedRole = true
  }

  stop(): void {
    clearTimeout(this.roleTimer)
    clearInterval(this.waitingTimer)
  }

  /** The server logs whom it waits for as info, which the default logger drops, and warns only much later. */
  private async announceWaiting(replica: CopycatReplica): Promise<void> {
    if (this.#request.options.logger !== undefined || this.#request.placement.kind === 'local') return

    const health = await replica.health().catch(() => undefined)
    const { message = '' } = health?.problems[0] ?? {}

    // While the others are simply not started yet, the errors of connecting to them are noise.
    const bootstrapWait = /member \d+ (has no data: [^;]*|is waiting for [^;]* to bootstrap the cluster)/.exec(message)?.[0]
    const reason = bootstrapWait ?? message.replace(/^.*?: /, '')
    const kind = reason.replace(/\d+/g, '')
    if (reason === '' || replica.isOpen || this.announcedKinds.has(kind)) return

    this.announcedKinds.add(kind)
    this.announce(`is still opening; ${reason}`)
  }
}
