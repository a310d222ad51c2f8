const start = 'Check that it is running, and that this machine can reach it.'
const network = 'Check that the members can reach each other over the network.'
const secret = "Set COPYCAT_SECRET or --secret-file to the members' secret, or to an admin client's secret if you use --client."
const log =
  'Read its log and restart it. If it fails again, see "Lost disk" in the manual. '
  + 'Keep its directory until the other members are ready, because it may hold the only copy of your data.'

/** What to do if too many voters have lost their data. */
export const lostDataAdvice =
  'Check that their volumes are mounted. Keep every data directory and quarantine, and see "Lost majority" in the manual.'

/** Suggested remedies, by error or problem code. */
const advice: Readonly<Record<string, string>> = Object.freeze({
  COPYCAT_CERTIFICATE: 'Renew its certificate. `copycat server` reloads the files automatically.',
  COPYCAT_CLOSED: 'Restart it.',
  COPYCAT_CLOCK: "Set this machine's clock, or check that it can reach its time server.",
  COPYCAT_DISK_SLOW: 'Move the data directory to a faster disk, or to one that other programs use less.',
  COPYCAT_DISK_STALLED: "Check this member's disk. If its application keeps Node's thread pool busy, raise UV_THREADPOOL_SIZE.",
  COPYCAT_DISK_UNREADABLE: "Check this member's disk. Do not restart another member until all have caught up.",
  COPYCAT_DIVERGED: 'Its error says which release to run. See "A member has diverged" in the manual.',
  COPYCAT_FAILED: log,
  COPYCAT_FORBIDDEN: secret,
  COPYCAT_JOBS_ABANDONED: 'Restart the process running these handlers, and make them pass job.signal to whatever they await.',
  COPYCAT_JOBS_BACKLOG:
    '`copycat jobs active` shows whether any jobs are stuck. If none are, add workers or raise the concurrency.',
  COPYCAT_JOBS_INTERRUPTED: '`copycat jobs show` shows its data and steps, and `copycat jobs cancel` stops it for good.',
  COPYCAT_JOBS_NO_WORKER: 'Start a worker and check that it uses this path and takes jobs with these names.',
  COPYCAT_JOBS_RETRYING:
    "`copycat jobs retrying` lists these jobs, and `copycat jobs show` prints a job's stack trace. "
    + 'If all jobs fail, `copycat jobs pause` stops the queue until you have fixed the cause.',
  COPYCAT_JOBS_DROPPED: 'Retry or remove the failed jobs in this queue, or raise its retention.failed setting.',
  COPYCAT_RATE_KEYS_EVICTED: 'If callers are making up keys, limit them by address instead, or give the members more memory.',
  COPYCAT_LEADER_SILENT: network,
  COPYCAT_LEADER_UNREACHABLE: network,
  COPYCAT_MEMBER_BEHIND: 'It will catch up by itself. Do not restart another member until it has.',
  COPYCAT_MEMBER_MISSING: 'Check that it is running, and that the other members can reach it.',
  COPYCAT_NO_LEADER:
    'An election takes about a second. If it takes longer, check that the members can reach each other over the network.',
  COPYCAT_NO_SNAPSHOT: "Free up space on this member's disk, and check that the disk is writable.",
  COPYCAT_NOT_DURABLE: 'Configure its storage with a directory and level DISK.',
  COPYCAT_NOT_LEADER: 'There is no leader right now. Run `copycat status` to see why.',
  COPYCAT_OVERLOADED: 'Reduce the load, or try again later.',
  COPYCAT_QUOTA:
    '`copycat resources top` shows what fills the memory, `copycat clients` shows who uses what, and `copycat limits` lists '
    + 'the limits.',
  COPYCAT_SCHEDULE_SKIPPING:
    '`copycat jobs schedules` shows its last job, and `copycat jobs show` says why that job has not finished.',
  COPYCAT_STARTING: 'Wait until it is ready before you restart another member.',
  COPYCAT_STORAGE_CORRUPTION: log,
  COPYCAT_STORAGE_FAILED: "Check this member's disk, then restart it.",
  COPYCAT_SYSTEM_SHORTAGE: 'It will continue by itself. Look for a leak in its process, or raise limits such as `ulimit -n`.',
  COPYCAT_TIMEOUT: 'Run `copycat status` to see what is wrong.',
  COPYCAT_UNKNOWN_OPERATION: 'It may need a newer revision. `copycat status` shows which are pending, and why.',
  COPYCAT_UNSAFE_BOOTSTRAP: 'Change the setting, then restart the affected members one at a time.',
  COPYCAT_TRANSPORT_AUTHENTICATION: secret,
  COPYCAT_TRANSPORT_CONNECT_FAILED: start,
  COPYCAT_TRANSPORT_CONNECT_TIMEOUT: 'Check that its machine is up and that no firewall is blocking it.',
  COPYCAT_TRANSPORT_HANDSHAKE:
    'Check that you passed the secret if it requires one, that both sides or neither have certificates, that these '
    + 'are valid, and that the address really belongs to a member. A custom transport needs --transport.',
})

/** The suggested remedy for an error or problem code. */
export function adviceFor(code: string): string | undefined {
  return advice[code]
}
