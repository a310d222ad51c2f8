/** BullMQ's test files that are about queues and workers, and not about Redis, its drivers or PostgreSQL. */
export const files: readonly string[] = [
  'bulk',
  'clean',
  'concurrency',
  'deduplication',
  'delay',
  'events',
  'flow',
  'getters',
  'job',
  'job_cancellation',
  'job_cancellation_advanced',
  'job_scheduler',
  'job_scheduler_stress',
  'lock_manager',
  'metrics',
  'obliterate',
  'pause',
  'queue',
  'rate_limiter',
  'sandboxed_process',
  'stalled_jobs',
  'telemetry_interface',
  'worker',
]

/** These tests run on any backend, but clean up with a client of Redis. */
export const cleanedByRedis = 'sandboxed_process'

const readsStream = 'it reads the stream of events with a client of Redis'
const deletesKeys = 'it deletes keys with a client of Redis'
const writesOldKeys = 'it writes the keys of an old version with a client of Redis'

interface KnownCause {
  readonly file: string
  /** A part of the test's full name. */
  readonly name: string
  readonly cause: string
}

/** Tests that cannot pass or do not run on Copycat. */
export const knownCauses: readonly KnownCause[] = [
  { file: 'deduplication', name: 'when added again with same deduplication id emits deduplicated event', cause: readsStream },
  { file: 'deduplication', name: 'should still deduplicate when dedup job is waiting', cause: readsStream },
  { file: 'getters', name: 'should filter out missing jobs', cause: deletesKeys },
  { file: 'getters', name: 'when a job hash is missing', cause: deletesKeys },
  { file: 'getters', name: 'filters jobIds different than marker', cause: 'it reads a list with a client of Redis' },
  { file: 'pause', name: 'legacy paused list', cause: writesOldKeys },
  {
    file: 'queue',
    name: 'job id counter reaches scientific notation',
    cause: 'it sets the counter of ids with a client of Redis',
  },
  {
    file: 'sandboxed_process',
    name: 'should process and move to wait for children',
    cause: 'BullMQ runs it only on Redis, which its child process uses',
  },
  { file: 'telemetry_interface', name: 'should trace each fetched job', cause: deletesKeys },
  { file: 'worker', name: 'when the blocking command never settles', cause: 'it replaces a method of the client of Redis' },
  { file: 'worker', name: 'when a stalled job has exhausted its max stalled attempts', cause: deletesKeys },
  { file: 'worker', name: 'when sharing a redis connection', cause: 'BullMQ runs it only on Redis, whose connection it checks' },
]

/** Two tests that fail on a slow machine, whatever the backend. Only this error is excused. */
export const startupRace = {
  name: 'killed with SIGKILL while processing',
  error: "Cannot read properties of undefined (reading 'kill')",
  cause: 'its child took more than the 250 ms that it has to start, which also happens with Redis',
} as const
