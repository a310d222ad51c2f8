/**
 * Every rule that a simulated run checks. A failed run prints the name and the sentence. Where the Raft paper has a name for a
 * rule (Figure 3), we use it.
 */
export const invariants = {
  // Elections
  'election-safety': 'A term has at most one leader, and a majority has voted for it.',
  'one-vote-per-term': 'A server votes for at most one candidate in a term.',
  'durable-vote': 'A server stores its term and vote before it sends them, and still has them after a restart.',
  'monotonic-term': 'The term of a server never decreases, and is never behind the terms in its log.',
  'leader-completeness': 'A leader has every entry that was committed in an earlier term.',
  'check-quorum': 'A leader steps down if no majority answers it for an election timeout.',
  'no-campaign-during-install': 'A server does not campaign while it installs a snapshot.',

  // Replication
  'log-matching': 'If two logs have an entry with the same index and term, they are equal up to that entry.',
  'leader-append-only': 'A leader never removes entries from its log, and no server leaves a gap in its log.',
  'commit-by-majority': 'A leader commits only an entry of its own term that a majority has on disk.',
  'stable-commits': 'A commit index never decreases, and all servers commit the same entries.',
  'follower-commit': 'A follower commits only entries and snapshots that a leader has confirmed to it.',
  'index-order': 'A server applies only committed entries, and commits only entries that it has.',
  'durable-acknowledgement': "An acknowledged entry is on the follower's disk or, if a client was told, on a majority of disks.",
  'accurate-match-index': 'A leader counts an entry for a follower only if that follower has stored it.',
  'safe-truncation': "A server never removes an entry that is committed, or that matches the leader's.",

  // Members and upgrades
  'latest-configuration': 'A server uses the newest configuration in its log, whether or not it is committed.',
  'no-automatic-second-voter': 'A sole voter gets no second voter unless an operator promotes one.',
  'clone-rejected': 'A clone of a running member neither takes its place nor disturbs the cluster.',
  'upgrade-waits-for-members': 'A revision is activated only when every member has it, except for an absent waiting learner.',
  'resource-upgrade': 'Each resource is migrated once, and a new type is refused without effect until all members have it.',
  'edited-code-recovery': 'After a deploy of edited code, the release that the error asks for restores what clients were told.',

  // State, snapshots and disks
  'state-machine-safety': 'All servers apply the same entries once and in order, with equal results, events and state hashes.',
  'log-replay': 'Replaying the committed log gives the state that the servers have.',
  'snapshot-matches-log': 'A snapshot has the state, results and events of the log up to its last entry.',
  'safe-compaction': 'A snapshot covers only committed entries, never sets a server back, and is durable before the log is cut.',
  'bounded-disk-usage': 'The files of a server that takes frequent snapshots stay small.',
  'crash-recovery': 'A restarted server finds only entries that were written, and never takes an intact disk for corrupt.',
  'log-durability': 'A restarted server finds every entry that it had synced.',

  // Commands and reads
  'exactly-once': 'An acknowledged command has taken effect, and no command takes effect twice.',
  'program-order': 'The commands of a client take effect in order, and its reads see its earlier writes.',
  'errors-reach-client': 'A command whose handler throws is never reported as successful.',
  linearizability: 'Each command and linearizable read appears to happen at one moment between its call and its result.',
  'bounded-staleness': 'No read is staler than maxStaleness, or older than what its client has already seen.',
  'leader-lease': 'While a leader reads under its lease, no later leader exists, and it has every acknowledged entry.',
  'truthful-errors': 'A call fails only with an error that a fault explains, and has no effect if that says "not applied".',
  'no-phantom-values': 'Every value that a client reads was written by some client.',
  'promise-order': 'The successful commands of a client resolve in the order in which they were submitted.',

  // Sessions and events
  'event-order': 'A client gets only events that were published, once each and in order.',
  'event-gaps': 'A client is told of a gap if it has lost events, and only then.',
  'events-before-results': 'A client gets the events of earlier entries before the result of a later call.',
  'session-cleanup': 'A session ends once, at the same entry on all servers, and nothing that belonged to it remains.',
  'session-lease': 'A session does not expire if it was renewed in time, or while its client may still rely on it.',

  // Resources
  'exclusive-ownership': 'A lock, permit or queue item has one owner at a time and is never lost, and fencing tokens ascend.',
  'one-leader-per-epoch': 'An election resource has at most one leader, whose session is open, and its epochs ascend.',
  'topic-delivery': 'A listener gets the messages of a topic in order, and misses none without being told of a gap.',
  'listener-isolation': 'A slow listener delays the calls of another session by less than a second.',
  'group-membership': 'A client that has joined a group is a member for as long as its session lease lasts.',
  'time-to-live': 'A value exists for its own time to live, and is gone soon after.',
  'equal-keys': 'A stored key is found in its own spelling, and from revision 2 on in every other.',
  'items-put-back': 'An item that its taker cannot decode stays in its queue, and from revision 2 on at the front.',
  'resource-linearizability': 'Maps, values and counters are linearizable, and a deleted resource keeps nothing.',
  'transaction-atomicity': 'A transaction takes effect as a whole, as if it ran alone.',
  'transaction-exactly-once': 'An acknowledged transaction takes effect once, and one with an unknown outcome at most once.',
  'transaction-errors': 'A transaction throws no error that only reads of different states can cause.',
  'no-aborted-reads': 'Nobody sees the writes of a transaction that was refused.',
  'local-copy-age': 'A local copy has every write that was acknowledged longer ago than its age.',
  'defined-single-history': 'The results, refusals and conditions of a defined resource all show the same history.',
  'defined-no-stale-reads': 'A call to a defined resource sees everything that any client was told before it began.',
  'defined-one-job-each': 'Each change that a handler has committed has exactly one job, and no other run of it has any.',
  'defined-exactly-once': 'A call to a defined resource takes effect once and in session order, or never if it was refused.',

  // Time and restores
  'logged-time': 'Logged time never runs faster than real time.',
  'median-time-of-day': "The time of day follows the median of the members' clocks, so no minority can move it.",
  'date-timers': 'A timer for a date fires when that date is reached, and not before.',
  'monotonic-across-restores': 'Tokens, epochs, ids and versions keep growing when a backup is restored.',
  'gap-after-restore': 'A watch that resumes from before a restore begins with a gap.',

  // Job queues, including the backend for BullMQ
  'job-calls': 'Each call to a job queue has its documented effect and answer, and no job is lost or added twice.',
  'job-life-cycle': 'A job changes its phase only as the table of transitions allows.',
  'job-completion': 'Only the latest attempt finishes a job, along with all of its transaction, and everybody sees that result.',
  'job-concurrency': 'A job starts only if its queue is not paused, and its queue, group, schedule and worker have room.',
  'job-order': 'Jobs start by priority, position and ordered group, parents after children, and their events come in order.',
  'no-overlapping-attempts': 'A job, or the next with its key, starts only after the last handler has ended or had lockDuration.',
  'job-signal': "A job's signal fires for a reason, not early, and (unless blocked) before the job can start elsewhere.",
  'attempt-accounting': 'The end of an attempt gives the job the right state, counts and delay, and respects atMostOnce.',
  'job-rate-limit': 'No window of logged time has more job starts than the rate limit allows.',
  'job-not-early': "No job starts before its time by its worker's clock, if that is within a second of the cluster's.",
  'job-steps':
    'A stored step never runs again, none begins after the signal, all are stored before the report, and none fails too often.',
  'job-messages':
    'Each message goes to one wait, in the order sent, or is kept, handed on or reported. A wait ends when it must.',
  'job-children':
    "A parent gets each child's outcome, wakes when the last has ended, and takes its descendants along if cancelled.",
  'job-cleanups': 'Each stored clean-up becomes exactly one job if its own fails or is cancelled, unless it was withdrawn.',

  // Memory
  'memory-quota': 'The state of a server never takes more memory than the quota.',
  'quota-isolation': 'A resource that does not grow accepts writes while another one is flooded.',

  // Liveness
  'created-on-purpose': 'Only `copycat init` creates a cluster, and never a start on empty disks.',
  'one-cluster': 'A running client never moves on to another cluster at the same addresses.',
  'eventual-leader': 'Once a majority is healthy, the cluster elects a leader and keeps it.',
  'operations-succeed': 'After the faults, every operation settles, and new ones succeed.',
  convergence: 'After the faults, all servers have the same entries, and no promotion waits without a reason.',
  'majority-available': 'While a majority stays connected, it keeps its leader and serves clients.',
  'overload-recovery': 'After an overload, throughput returns to about what it was before.',
  'progress-after-faults': 'After the faults, the cluster acknowledges operations again.',
  'transaction-progress': 'A transaction keeps conflicting only while something that it reads changes.',
  'drain-keeps-majority': 'Within its timeout, no draining server takes the majority from a client that drains too.',
  'jobs-finish': 'After the faults, each open worker has a session, and the job queue runs empty.',
  'quiet-delays': 'In a quiet cluster, ages keep counting. No delay ends early, or later than its outages and two seconds each.',
  'no-repeated-occurrences': 'Setting the clocks back by less than a minute makes no schedule repeat an occurrence.',
  'schedules-recover': 'Once the clocks are right, a schedule runs within one period, whatever they showed before.',
  'quota-recovery': 'A flooded resource is refused, can be drained, and then accepts writes again.',
  'jobs-on-time': 'Delays, timeouts, locks and retention end on time, and no job waits while it could start.',
  'slow-disk-progress': 'A cluster whose disks are equally slow keeps its leader, replaces a dead one, and accepts writes.',
  'descriptor-shortage': 'No member stops over a passing shortage of file descriptors, and writes go on afterwards.',
  'unreadable-log-progress': 'Clients are served while members cannot read their logs, and followers catch up if any member can.',

  // Failures of any code in the run
  assertion: 'No server stops unless a fault gives it a reason.',
  uncaught: 'No timer, session hook or listener throws, and no rejection goes unhandled.',
  determinism: 'Simulated code never uses the clock, the timers or the randomness of the process.',
  workload: 'A workload throws only errors that a fault can cause.',
} as const

/** The name of one of the {@link invariants}. */
export type Invariant = keyof typeof invariants
