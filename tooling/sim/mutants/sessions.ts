import type { Edit, Mutant } from './mutant.ts'

/** Code that gives the commands that were sent new numbers, from `next` on. */
const renumber = (next: string): string => `
  this.nextSequence = ${next}
  for (const frame of this.sent) {
    frame.firstSequence = this.nextSequence
    frame.writeHeaders(this.session, this.acknowledgedSequence)
    this.nextSequence += frame.operations.length
  }`

const renumberInNewSession: Edit = {
  file: 'client/src/operations/command-sender.ts',
  replace: 'protected sendAgain(connection: Connection): void {',
  by: `
    private numberedFor = 0
    protected sendAgain(connection: Connection): void {
      if (this.numberedFor !== this.session) {
        ${renumber('1')}
      }
      this.numberedFor = this.session`,
}

/** Bugs of client sessions: commands that must take effect once, their results, and events. */
export const sessions: readonly Mutant[] = [
  {
    name: 'X1',
    row: 'X1',
    bug: 'The cluster logs and applies a command again when the client sends it again.',
    caughtBy: ['I30', 'I31', 'I33'],
    profile: ['crash', 'partition'],
    edits: [
      {
        file: 'client-service/src/commands/command-requests.ts',
        replace: 'const next = this.nextOf(session)',
        by: 'const next = Math.min(this.nextOf(session), frame.firstSequence)',
      },
      {
        file: 'replicated-state/src/replicated-state.ts',
        replace: 'if (isRepeated(session, sequence)) return',
        by: `
          if (isRepeated(session, sequence)) {
            this.run(session, body, payloadStart(body, offset), end, position)
            return
          }`,
      },
    ],
  },
  {
    name: 'X1-promises',
    row: 'X1',
    bug: 'The client resolves commands in the order of their answers, so a repeated command resolves after later ones.',
    caughtBy: ['I105'],
    profile: ['pipelined-commands'],
    edits: [{ file: 'client/src/operations/command-sender.ts', replace: 'sent === this.sent[0] ||', by: 'true ||' }],
  },
  {
    name: 'X2',
    row: 'X2',
    bug: 'The cluster drops results that the client does not have yet, and answers null instead.',
    caughtBy: ['I32', 'I30', 'I33', 'I41', 'I42'],
    profile: ['pipelined-commands'],
    edits: [
      {
        file: 'replicated-state/src/sessions/session.ts',
        replace: 'sequence <= this.acknowledgedSequence ? new ResultExpiredError() :',
        by: '',
      },
      {
        file: 'replicated-state/src/sessions/session.ts',
        replace: 'const reached = Math.min(acknowledgedSequence, this.lastSequence)',
        by: 'const reached = this.lastSequence - 1',
      },
    ],
  },
  {
    name: 'X3',
    row: 'X3',
    bug: 'The cluster applies a command although the command before it has not arrived.',
    caughtBy: ['I31', 'I30', 'I41'],
    profile: ['muted-leaders', 'many-loops', 'hasty-elections'],
    edits: [
      {
        file: 'client-service/src/commands/command-requests.ts',
        replace: 'const next = this.nextOf(session)',
        by: 'const next = Math.max(this.nextOf(session), frame.firstSequence)',
      },
      {
        file: 'replicated-state/src/replicated-state.ts',
        replace: 'if (sequence !== session.lastSequence + 1)',
        by: `
          session.lastSequence = sequence - 1
          if (sequence !== session.lastSequence + 1)`,
      },
    ],
  },
  {
    name: 'X4',
    row: 'X4',
    bug: 'The leader ends a session as soon as its own clock says so, the other servers when they apply the entry.',
    caughtBy: ['I39', 'I21'],
    profile: ['expiring-sessions', 'slow-disk'],
    edits: [
      {
        file: 'client-service/src/sessions/session-expiry.ts',
        replace: 'this.leases.setExpiring(id, true)',
        by: `
          this.sessions.apply(record, { index: session.lastRenewal, time: 0 })
          this.leases.setExpiring(id, true)`,
      },
    ],
  },
  {
    name: 'X5',
    row: 'X5',
    bug: 'A new leader does not restart the timeouts of the sessions.',
    caughtBy: ['I40', 'I39'],
    profile: ['crash'],
    edits: [
      {
        file: 'client-service/src/sessions/session-leases.ts',
        replace: 'for (const session of sessions) this.add(session, this.context.monotonic())',
        by: 'for (const session of sessions) this.add(session, -Infinity)',
      },
    ],
  },
  {
    name: 'X6',
    row: 'X6',
    bug: 'A session ends although a renewal was logged after the one that the leader judged by.',
    caughtBy: ['I40', 'I39'],
    profile: ['short-sessions', 'expiring-clients', 'slow-disk'],
    edits: [
      {
        file: 'replicated-state/src/sessions/session-registry.ts',
        replace: 'session !== undefined && session.lastRenewal > record.lastRenewal',
        by: 'false',
      },
    ],
  },
  {
    name: 'X6-stall',
    row: 'X6',
    bug: 'A leader ends sessions before it has read the messages that wait in its sockets.',
    caughtBy: ['I40', 'I39'],
    profile: ['stalled-process', 'short-sessions', 'patient-elections'],
    edits: [
      {
        file: 'client-service/src/sessions/session-expiry.ts',
        replace: 'if (overdue.length > 0) this.replicatedLog.reads.add({ ready: () => this.expire(overdue), failed: noop })',
        by: 'this.expire(overdue)',
      },
    ],
  },
  {
    name: 'X9',
    row: 'X9',
    bug: 'After a reconnect the server sends events again, and the client delivers them again.',
    caughtBy: ['I36'],
    profile: ['events', 'crash', 'expiring-clients'],
    edits: [
      {
        file: 'client-service/src/sessions/event-delivery.ts',
        replace: 'cursor: eventIndex',
        by: 'cursor: 0',
      },
      {
        file: 'client/src/event-receiver.ts',
        replace: 'if (index <= this.received)',
        by: 'if (false)',
      },
      {
        file: 'client/src/event-receiver.ts',
        replace: 'events.length > 0 && previousIndex !== this.received',
        by: 'false',
      },
    ],
  },
  {
    name: 'X10',
    row: 'X10',
    bug: 'When a client acknowledges some events, the server drops all events that it keeps for the client.',
    caughtBy: ['I37', 'I36'],
    profile: ['events', 'crash', 'expiring-clients'],
    edits: [
      {
        file: 'replicated-state/src/sessions/session-events.ts',
        replace: 'const reached = Math.min(index, this.lastIndex)',
        by: 'const reached = this.lastIndex',
      },
    ],
  },
  {
    name: 'X10-silent',
    row: 'X10',
    bug: 'The client does not report a gap between events.',
    caughtBy: ['I36', 'I37'],
    profile: ['events', 'few-events', 'expiring-clients'],
    edits: [
      {
        file: 'client/src/event-receiver.ts',
        replace: "cover('event-receiver.gap') this.gapListeners.notify()",
        by: "cover('event-receiver.gap')",
      },
    ],
  },
  {
    name: 'X13',
    row: 'X13',
    bug: 'Results of commands do not wait for the events before them.',
    caughtBy: ['I38'],
    profile: ['events', 'clients-on-followers', 'lost-messages'],
    edits: [
      {
        file: 'client-service/src/commands/pending-commands.ts',
        replace: 'writer.finish(index, session.eventIndex)',
        by: 'writer.finish(index, 0)',
      },
    ],
  },
  {
    name: 'X13-query',
    row: 'X13',
    bug: 'Results of queries do not wait for the events before them.',
    caughtBy: ['I38'],
    profile: ['events', 'clients-on-followers', 'lost-messages'],
    edits: [
      {
        file: 'client-service/src/queries/query-runner.ts',
        replace: 'writer.finish(this.state.lastApplied, session.eventIndex)',
        by: 'writer.finish(this.state.lastApplied, 0)',
      },
    ],
  },
  {
    name: 'X13-client',
    row: 'X13',
    bug: 'A client delivers results at once, even if events before them are missing.',
    caughtBy: ['I38'],
    profile: ['events', 'clients-on-followers'],
    edits: [
      {
        file: 'client/src/event-receiver.ts',
        replace: 'return eventIndex > this.delivered && this.session !== 0',
        by: 'return false',
      },
    ],
  },
  {
    name: 'X15',
    row: 'X15',
    bug: 'A session ends, but its locks and other belongings stay.',
    caughtBy: ['I39'],
    profile: ['expiring-sessions'],
    edits: [
      {
        file: 'replicated-state/src/sessions/session-registry.ts',
        replace: 'this.runtime.sessionEnded(id, end, position)',
        by: '',
      },
    ],
  },
  {
    name: 'K5',
    row: 'K5',
    bug: 'After a reconnect a server sends only new events, not those that happened meanwhile.',
    caughtBy: ['I37', 'I36'],
    profile: ['events', 'crash', 'expiring-clients'],
    edits: [
      {
        file: 'client-service/src/sessions/event-delivery.ts',
        replace: 'cursor: eventIndex',
        by: 'cursor: Math.max(eventIndex, this.sessions.get(session)?.eventIndex ?? 0)',
      },
    ],
  },
  {
    name: 'X7',
    row: 'X7',
    bug: 'A client whose session has ended repeats its commands in the next session.',
    caughtBy: ['I30', 'I31', 'I41', 'I33'],
    profile: ['short-sessions', 'expiring-clients', 'recovering-clients', 'pipelined-commands'],
    edits: [
      {
        file: 'client/src/client-core.ts',
        replace: `
          this.sessionManager.prepareNext()
          this.commands = new CommandSender(this.senderOptions, this.senderEvents)`,
        by: 'this.sessionManager.prepareNext()',
      },
      {
        file: 'client/src/client-core.ts',
        replace: 'commands.failAll(reason)',
        by: "if (action === 'close') commands.failAll(reason)",
      },
      renumberInNewSession,
    ],
  },
  {
    name: 'X7-overdue',
    row: 'X7',
    bug: 'A client whose session is overdue keeps its commands for the next session, even those that it has already sent.',
    caughtBy: [],
    test: { file: 'client/test/after-a-pause.test.ts', title: 'never moves a command that was sent' },
    edits: [
      { file: 'client/src/client-core.ts', replace: 'if (wasIdle) this.defer', by: 'this.defer' },
      { file: 'client/src/client-core.ts', replace: 'commands.prepareNextSession()', by: '' },
      renumberInNewSession,
    ],
  },
  {
    name: 'X8',
    row: 'X8',
    bug: 'A deposed leader reports that a session has ended, although it has only not heard of the session yet.',
    caughtBy: ['I40'],
    profile: ['deposed-leaders', 'short-sessions', 'patient-elections', 'expiring-clients', 'three-servers', 'many-clients'],
    edits: [
      {
        file: 'client-service/src/sessions/session-requests.ts',
        replace: 'if (id <= this.state.lastApplied) throw this.state.sessions.endOf(id)',
        by: 'throw this.state.sessions.endOf(id)',
      },
    ],
  },
  {
    name: 'L10-session',
    row: 'L10',
    bug: 'A server that has not applied the registration of a session reports that the session has ended.',
    caughtBy: ['I40'],
    profile: ['short-sessions', 'expiring-clients', 'recovering-clients', 'weak-reads', 'lost-messages'],
    edits: [
      {
        file: 'client-service/src/queries/query-runner.ts',
        replace: 'Math.max(frame.index, frame.session)',
        by: 'frame.index',
      },
    ],
  },
  {
    name: 'L5-session',
    row: 'L5',
    bug: 'A client counts the session timeout from the answer to a keep-alive, not from its sending.',
    caughtBy: ['I40'],
    profile: ['short-sessions', 'expiring-clients', 'slow-network', 'slow-disk'],
    edits: [
      {
        file: 'client/src/keep-alive.ts',
        replace: 'decodeResponse(response)), sentAt }',
        by: 'decodeResponse(response)), sentAt: readClocks(context) }',
      },
    ],
  },
  {
    name: 'L6-session',
    row: 'L6',
    bug: 'A client relies on its session for longer than the timeout.',
    caughtBy: ['I40'],
    profile: ['expiring-sessions'],
    edits: [
      {
        file: 'client/src/raft-session.ts',
        replace: '(1 - 2 * drift) - this.timeout * margin',
        by: '(1 + 2 * drift)',
      },
    ],
  },
  {
    name: 'K1',
    row: 'K1',
    bug: 'A client reports a command as not applied although the command was sent and has no answer.',
    caughtBy: ['I41'],
    profile: ['client-timeouts'],
    edits: [
      {
        file: 'client/src/operations/pending-operation.ts',
        replace: "this.isSent ? 'unknown' : 'not-applied'",
        by: "'not-applied'",
      },
    ],
  },
  {
    name: 'K1-renumbered',
    row: 'K1',
    bug: 'A client gives its commands new numbers when it sends them again.',
    caughtBy: ['I30', 'I31', 'I33'],
    profile: ['crash', 'partition'],
    edits: [
      {
        file: 'client/src/operations/command-sender.ts',
        replace: `
          for (const frame of this.sent) {
            frame.cancelAbandoned()`,
        by: `
          ${renumber('this.nextSequence')}
          for (const frame of this.sent) {
            frame.cancelAbandoned()`,
      },
    ],
  },
]
