import type { Mutant } from './mutant.ts'

const scenarios = 'consensus/test/scenarios/membership.test.ts'

/** Bugs of changes of members. */
export const membership: readonly Mutant[] = [
  {
    name: 'M1',
    row: 'M1',
    bug: 'A change of one member takes effect at once, and a new leader begins one before it has committed an entry of its own.',
    // It needs two leaders that change different members at the wrong time. `pnpm -F explore start` finds it.
    caughtBy: [],
    edits: [
      {
        file: 'consensus/src/handlers/configure.ts',
        replace: 'state.commitIndex < state.noopIndex || state.commitIndex < index',
        by: 'state.commitIndex < index',
      },
      {
        file: 'consensus/src/handlers/configure.ts',
        replace: 'configure(state, markedFor(changed, servers))',
        by: 'configure(state, { ...changed, servers: [...servers] })',
      },
    ],
  },
  {
    name: 'M9',
    row: 'M9',
    bug: 'During a change, a majority of the present voters is enough for a commit.',
    caughtBy: ['I8', 'I12', 'I7'],
    profile: ['members', 'slow-disk'],
    edits: [
      {
        file: 'consensus/src/configuration/voters.ts',
        replace: 'for (const { followers } of this.#groups) {',
        by: 'for (const { followers } of this.#groups.slice(0, 1)) {',
      },
    ],
  },
  {
    name: 'M10',
    row: 'M10',
    bug: 'A newcomer counts for commits as soon as it is taken in, without a copy of the log.',
    caughtBy: ['I8', 'I12', 'I1', 'I7'],
    profile: ['members'],
    edits: [
      {
        file: 'consensus/src/configuration/voters.ts',
        replace: "group.filter(({ role }) => role === 'voter')",
        by: "group.filter(({ role, targetRole }) => role === 'voter' || targetRole === 'voter')",
      },
    ],
  },
  {
    name: 'M11',
    row: 'M11',
    bug: 'A leader that has removed itself still counts its own copy.',
    caughtBy: ['I8', 'I12', 'I7'],
    profile: ['members', 'slow-disk'],
    edits: [
      {
        file: 'consensus/src/configuration/voters.ts',
        replace: 'if (voter === self)',
        by: 'if (voter === self || (voter === followers[0] && !followers.includes(self)))',
      },
    ],
  },
  {
    name: 'M2',
    row: 'M2',
    bug: 'A new configuration takes effect only when it is committed, and not as soon as a server has it.',
    caughtBy: ['I18', 'I8', 'I7', 'I9'],
    profile: ['members'],
    edits: [
      {
        file: 'consensus/src/configuration/configurations.ts',
        replace: 'return this.#entries.at(-1)!',
        by: 'return this.#entries[0]!',
      },
      {
        file: 'consensus/src/raft-state.ts',
        replace: 'if (!this.configurations.commitThrough(index)) return this.#settleTimers()',
        by: 'if (!this.configurations.commitThrough(index)) return; this.#configure()',
      },
    ],
  },
  {
    name: 'M2-twice',
    row: 'M2',
    bug: 'A leader begins a change while the last one is not committed.',
    caughtBy: [],
    test: { file: scenarios, title: 'M2' },
    edits: [
      {
        file: 'consensus/src/handlers/configure.ts',
        replace: 'state.commitIndex < state.noopIndex || state.commitIndex < index',
        by: 'state.commitIndex < state.noopIndex',
      },
    ],
  },
  {
    name: 'M3',
    row: 'M3',
    bug: 'A follower counts votes by a configuration that was removed from its log.',
    caughtBy: [],
    test: { file: 'consensus/test/configuration/configurations.test.ts', title: 'is the one by which' },
    edits: [
      {
        file: 'consensus/src/raft-state.ts',
        replace: 'if (this.configurations.truncateFrom(index)) this.#configure()',
        by: 'this.configurations.truncateFrom(index)',
      },
    ],
  },
  {
    name: 'M7-stranger',
    row: 'M7',
    bug: 'A leader counts what servers say that its configuration does not list.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/incarnations.test.ts', title: 'M7' },
    edits: [
      {
        file: 'consensus/src/handlers/message.ts',
        replace: 'if (state.follower(from) !== undefined) handleAnswer',
        by: 'if (true) handleAnswer',
      },
    ],
  },
  {
    name: 'M7-impatient',
    row: 'M7',
    bug: 'A member with an empty directory takes the place of its former self, which may still run.',
    caughtBy: [],
    test: { file: 'raft/test/membership/membership-changes.test.ts', title: 'M7' },
    edits: [
      {
        file: 'raft/src/membership/membership-changes.ts',
        replace: 'peers.silenceOf(id) < this.options.electionTimeout',
        by: 'false',
      },
    ],
  },
  {
    name: 'M8-bootstrap',
    row: 'M8',
    bug: 'A single initial member that has lost its disk bootstraps a second cluster at once.',
    caughtBy: [],
    test: { file: 'raft/test/membership.test.ts', title: 'do not bootstrap' },
    edits: [{ file: 'raft/src/peers/peers.ts', replace: 'if (isOnNetwork)', by: 'if (false)' }],
  },
  {
    name: 'M9-single',
    row: 'M9',
    bug: 'A voter is replaced in one step, without a joint configuration.',
    caughtBy: [],
    test: { file: scenarios, title: 'M9' },
    edits: [
      {
        file: 'consensus/src/finish-change.ts',
        replace: 'if (answers(state, joint)) enterJoint(state, joint)',
        by: 'if (answers(state, joint)) configure(state, { ...configuration, servers: finishedServers(configuration) })',
      },
    ],
  },
  {
    name: 'M9-alone',
    row: 'M9',
    bug: 'The word of an operator lets one of three voters continue alone.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/force-single-voter.test.ts', title: 'can be forced, not one of three voters' },
    edits: [
      {
        file: 'consensus/src/configuration/voters.ts',
        replace: 'incarnations.length <= 2 && incarnations.includes(incarnation)',
        by: 'incarnations.includes(incarnation)',
      },
    ],
  },
  {
    name: 'M10-silent',
    row: 'M10',
    bug: 'Newcomers get votes although most of them do not answer.',
    caughtBy: [],
    test: { file: scenarios, title: 'M10' },
    edits: [
      {
        file: 'consensus/src/finish-change.ts',
        replace: 'if (answers(state, joint)) enterJoint',
        by: 'if (true) enterJoint',
      },
    ],
  },
  {
    name: 'M15',
    row: 'M15',
    bug: 'A newcomer gets its vote before it has caught up, even if it never answers.',
    caughtBy: [],
    test: { file: scenarios, title: 'M15' },
    edits: [
      {
        file: 'consensus/src/finish-change.ts',
        replace: 'if (areReady.includes(false)) return',
        by: '',
      },
    ],
  },
  {
    name: 'M11-leaves',
    row: 'M11',
    bug: 'A leader that has removed itself steps down without asking another server to campaign.',
    caughtBy: [],
    test: { file: 'consensus/test/paper/4-membership.test.ts', title: '§4.2.2' },
    edits: [
      {
        file: 'consensus/src/finish-change.ts',
        replace: 'resign(state) return',
        by: 'becomeFollower(state, undefined); return',
      },
      {
        file: 'consensus/src/finish-change.ts',
        replace: "import { resign } from './replication/transfer.ts'",
        by: "import { becomeFollower } from './roles.ts'",
      },
    ],
  },
  {
    name: 'M11-unfinished',
    row: 'M11',
    bug: 'A new leader does not finish the change that the last one began.',
    caughtBy: [],
    test: { file: scenarios, title: 'after each step of replacing' },
    edits: [
      {
        file: 'consensus/src/finish-change.ts',
        replace: 'if (!state.isChanging) return',
        by: 'if (!state.isChanging || state.configurations.newest.index < state.noopIndex) return',
      },
    ],
  },
  {
    name: 'M12',
    row: 'M12',
    bug: 'A server that loses its vote no longer campaigns, although that is not committed.',
    caughtBy: [],
    test: { file: scenarios, title: 'M12' },
    edits: [
      {
        file: 'consensus/src/raft-state.ts',
        replace: 'return this.isVoter || this.configurations.everVotes(this.incarnation)',
        by: 'return this.isVoter',
      },
    ],
  },
  {
    name: 'M5',
    row: 'M5',
    bug: 'A removed member that comes back deposes the leader.',
    caughtBy: [],
    test: { file: 'consensus/test/scenarios/membership.test.ts', title: 'M5' },
    edits: [
      {
        file: 'consensus/src/roles.ts',
        replace: 'if (state.isAlone) becomeCandidate(state)',
        by: 'if (true) becomeCandidate(state)',
      },
      {
        file: 'consensus/src/handlers/request-vote-request.ts',
        replace: '(state.hearsLeader || state.isPromised) && message.transfer !== true',
        by: 'false',
      },
    ],
  },
  {
    name: 'M6',
    row: 'M6',
    bug: 'A removed member that is started again becomes a member.',
    caughtBy: [],
    test: { file: 'raft/test/membership.test.ts', title: 'M6' },
    edits: [
      {
        file: 'raft/src/membership/membership-changes.ts',
        replace: 'if (isRefused) throw',
        by: 'if (false) throw',
      },
    ],
  },
  {
    name: 'M13',
    row: 'M13',
    bug: 'A restarted server follows the configuration in which its cluster was bootstrapped.',
    caughtBy: [],
    test: { file: 'consensus/test/configuration/configurations.test.ts', title: 'M13' },
    edits: [
      {
        file: 'consensus/src/raft-state.ts',
        replace: 'new Configurations(options.configurations)',
        by: 'new Configurations(options.configurations.slice(0, 1))',
      },
    ],
  },
  {
    name: 'M14',
    row: 'M14',
    bug: 'A server takes part in two clusters.',
    caughtBy: [],
    test: { file: 'raft/test/bootstrap.test.ts', title: 'judges' },
    edits: [
      {
        file: 'raft/src/peers/handshake.ts',
        replace: '|| isOneCluster(own, theirs)',
        by: '|| true',
      },
    ],
  },
  {
    name: 'M16',
    row: 'M16',
    bug: 'New servers bootstrap with each other although their lists differ, so each list begins a cluster.',
    caughtBy: [],
    test: { file: 'replica/test/join-or-bootstrap.test.ts', title: 'M16' },
    edits: [
      {
        file: 'raft/src/peers/handshake.ts',
        replace: 'initialMembers.join() !== this.initialMembers.join()',
        by: '!this.initialMembers.includes(memberId)',
      },
    ],
  },
  {
    name: 'M16-bootstraps',
    row: 'M16',
    bug: 'A server with a longer list counts a member of the existing cluster as new, and bootstraps a second cluster.',
    caughtBy: ['I1'],
    profile: ['growth'],
    edits: [{ file: 'raft/src/peers/handshake.ts', replace: '    if (hello.bootstrap !== undefined)\n', by: '    if (false)\n' }],
  },
  {
    name: 'M17',
    row: 'M17',
    bug: 'A removed member that is started with an empty directory joins by itself.',
    caughtBy: [],
    test: { file: 'replica/test/join-or-bootstrap.test.ts', title: 'M17' },
    edits: [{ file: 'raft/src/membership/membership-changes.ts', replace: 'removedIds.includes(id) || ', by: '' }],
  },
  {
    name: 'M18',
    row: 'M18',
    bug: 'Members that have all lost their volumes bootstrap a second cluster, although they know the id of the first.',
    caughtBy: [],
    test: { file: 'replica/test/join-or-bootstrap.test.ts', title: 'keeps all' },
    edits: [{ file: 'raft/src/peers/handshake.ts', replace: 'join || clusterId !== undefined', by: 'join' }],
  },
  {
    name: 'M19',
    row: 'M19',
    bug: 'A member that joins a single voter votes at once, so either of the two can stop the cluster.',
    caughtBy: ['I110'],
    profile: ['growth'],
    edits: [
      {
        file: 'raft/src/membership/membership-goals.ts',
        replace: 'votersOf(servers).length + ready.length === 2',
        by: 'false',
      },
      { file: 'raft/src/membership/membership-goals.ts', replace: 'other !== undefined ||', by: 'true ||' },
    ],
  },
]
