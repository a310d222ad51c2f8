import type { ClientCore } from '@copycat/client/internal'
import type { StoreEvent, Invariant } from '../simulator/index.ts'
import type { LogIndex, SessionId } from '@copycat/utils'

/** Options of an {@link EventJournal}. */
export interface JournalSettings {
  /** Whether servers keep so few events that some may be lost. */
  readonly mayLose: boolean
  fail(invariant: Invariant, text: string): void
}

/** The events that one session has received. */
interface Heard {
  readonly name: string
  /** Number of the last event. */
  last: number
  lastIndex: LogIndex
  /** Whether a gap was reported since then: the next event may then be any later one. */
  hasGap: boolean
}

/**
 * Checks events as clients see them. The events of a session arrive once and in order. Missing events are reported as a gap.
 * Events arrive before any answer that depends on them.
 */
export class EventJournal {
  private readonly settings: JournalSettings
  /** For each session, the index of each event as the first server published it. */
  private readonly published = new Map<SessionId, LogIndex[]>()
  private readonly sessions = new Map<SessionId, Heard>()

  constructor(settings: JournalSettings) {
    this.settings = settings
  }

  /** Records that a server has published an event. */
  told(session: SessionId, number: number, index: LogIndex): void {
    let indexes = this.published.get(session)
    if (indexes === undefined) this.published.set(session, (indexes = []))
    if (indexes.length < number) indexes.push(index)
  }

  /**
   * Checks the events of a client from its opening on: those of its session, and of later sessions that replace it. Each later
   * session begins with a gap.
   */
  watch(client: ClientCore, name: string): void {
    let heard = this.begin(client.session.id, name)
    client.session.onReceive((event) => this.recordReceived(client.session.id, heard, event as StoreEvent))
    client.session.onGap(() => {
      const { id } = client.session
      const isAnother = this.sessions.get(id) === undefined
      if (isAnother) heard = this.begin(id, name)
      else if (!this.settings.mayLose)
        this.settings.fail(
          'event-gaps',
          `session ${id} of ${name} is told of a gap after event ${heard.last}, but no event was lost`,
        )

      heard.hasGap ||= !isAnother
    })
  }

  private begin(session: SessionId, name: string): Heard {
    const heard: Heard = { name, last: 0, lastIndex: 0, hasGap: false }
    this.sessions.set(session, heard)
    return heard
  }

  /** Called when the session gets an answer that depends on entries up to `index`. */
  answered(session: SessionId, index: LogIndex, what: string): void {
    const heard = this.sessions.get(session)
    if (heard === undefined) return

    const next = this.published.get(session)?.[heard.last]
    if (next !== undefined && next <= index && !heard.hasGap) {
      this.settings.fail(
        'events-before-results',
        `${heard.name} gets the result of ${what}, which saw entry ${index}, before event ${heard.last + 1} `
          + `of session ${session}, which comes from entry ${next}`,
      )
    }
  }

  /** Called when the session gets an answer which says that `count` events were sent to it. */
  counted(session: SessionId, count: number): void {
    const heard = this.sessions.get(session)
    if (heard === undefined || heard.last >= count || heard.hasGap) return
    this.settings.fail(
      'events-before-results',
      `${heard.name} is told that session ${session} was sent ${count} events, but has received only ${heard.last}`,
    )
  }

  private recordReceived(session: SessionId, heard: Heard, [number, index, what]: StoreEvent): void {
    const { name, last, lastIndex, hasGap } = heard
    const where = `${name} gets event ${number} of session ${session} (${what}, entry ${index})`
    if (number <= last) this.settings.fail('event-order', `${where} after event ${last}`)
    else if (number > last + 1 && !hasGap)
      this.settings.fail('event-gaps', `${where} after event ${last}, without being told of a gap`)
    else if (index < lastIndex) this.settings.fail('event-order', `${where} after one of entry ${lastIndex}`)
    else if (this.published.get(session)?.[number - 1] !== index)
      this.settings.fail('event-order', `${where}, but no server has published it`)

    heard.last = number
    heard.lastIndex = index
    heard.hasGap = false
  }
}
