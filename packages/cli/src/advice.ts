const start = 'Check that it is running, and that this machine can reach it.'
const network = 'Check that the members reach each other over the network.'
const secret = 'Set COPYCAT_SECRET or --secret-file to the secret of the members, or with --client to that of an admin client.'
const log =
  'Read its log, and start it again. If it fails again, see "Lost disk" in the manual. '
  + 'Keep its directory until the other members are ready, because it may hold the only copy of your data.'

/** Suggested remedies, by error or problem code. */
const advice: Readonly<Record<string, string>> = Object.freeze({
  COPYCAT_CERTIFICATE: 'Renew its certificate. `copycat server` reloads the files automatically.',
  COPYCAT_CLOSED: 'Start it again.',
  COPYCAT_DISK_STALLED: 'Check the disk of this member.',
  COPYCAT_DIVERGED: 'Read its error, which says which release to run. The manual has more, under "A member has diverged".',
  COPYCAT_FAILED: log,
  COPYCAT_FORBIDDEN: secret,
  COPYCAT_JOBS_ABANDONED: 'Restart the process of these handlers, and let them pass job.signal on to what they wait for.',
  COPYCAT_JOBS_BACKLOG: '`copycat jobs active` shows whether jobs hang. If none does, add workers, or raise the concurrency.',
  COPYCAT_JOBS_INTERRUPTED: '`copycat jobs show` has its data and steps, and `copycat jobs cancel` stops it for good.',
  COPYCAT_JOBS_NO_WORKER: 'Start a worker, and check that it uses this path.',
  COPYCAT_JOBS_RETRYING: '`copycat jobs retrying` lists these jobs, and `copycat jobs show` has the stack of each.',
  COPYCAT_JOBS_DROPPED: 'Retry or remove the failed jobs of this queue, or raise its setting retention.failed.',
  COPYCAT_RATE_KEYS_EVICTED: 'Limit the senders of made-up keys by their address, or give the members more memory.',
  COPYCAT_LEADER_SILENT: network,
  COPYCAT_LEADER_UNREACHABLE: network,
  COPYCAT_MEMBER_BEHIND: 'It catches up by itself. Do not restart another member before that.',
  COPYCAT_MEMBER_MISSING: 'Check that it is running, and that the other members can reach it.',
  COPYCAT_NO_LEADER: 'An election takes about a second. After that, check that the members reach each other over the network.',
  COPYCAT_NO_SNAPSHOT: 'Free space on the disk of this member, and check that it can write there.',
  COPYCAT_NOT_DURABLE: 'Give its storage a directory and the level DISK.',
  COPYCAT_NOT_LEADER: 'There is no leader just now. Run `copycat status` to see why.',
  COPYCAT_OVERLOADED: 'Send less, or try again later.',
  COPYCAT_QUOTA: '`copycat resources` shows what is stored, `copycat clients` who uses what, and `copycat limits` the limits.',
  COPYCAT_SCHEDULE_SKIPPING: '`copycat jobs schedules` names its last job, and `copycat jobs show` says why that has not ended.',
  COPYCAT_STARTING: 'Wait until it is ready before you restart another member.',
  COPYCAT_STORAGE_CORRUPTION: log,
  COPYCAT_STORAGE_FAILED: 'Check the disk of this member, and start it again.',
  COPYCAT_TIMEOUT: 'Run `copycat status` to see what is wrong.',
  COPYCAT_UNSAFE_BOOTSTRAP: 'Set COPYCAT_CLUSTER_ID on all instances, and restart one after the other.',
  COPYCAT_TRANSPORT_AUTHENTICATION: secret,
  COPYCAT_TRANSPORT_CONNECT_FAILED: start,
  COPYCAT_TRANSPORT_CONNECT_TIMEOUT: 'Check that its machine runs, and that no firewall is in the way.',
  COPYCAT_TRANSPORT_HANDSHAKE:
    'Check that you give the secret, if it asks for one, that both sides use TLS or none does, '
    + 'that their certificates are valid, and that it is a member at all.',
})

/** The suggested remedy for an error or problem code. */
export function adviceFor(code: string): string | undefined {
  return advice[code]
}
