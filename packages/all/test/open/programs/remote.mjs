// An application that does what its test asks. The variable OPTIONS has options for `openCopycat`, as JSON.
import { setTimeout as delay } from 'node:timers/promises'
import { DistributedJobQueue, DistributedLock, DistributedMap, drainOnSignals, openCopycat } from '@copycat/all'
import { resources } from './tickets.mjs'

const { hasTickets, ...options } = JSON.parse(process.env.OPTIONS ?? '{}')
const copycat = await openCopycat({ ...options, resources: hasTickets ? [new URL('./tickets.mjs', import.meta.url)] : [] })
const map = () => copycat.create('/map', DistributedMap)

const jobs = () => copycat.create('/jobs', DistributedJobQueue)
const writer = { acknowledged: [], isStopped: false, done: Promise.resolve() }
let handle
let jobsMayGoOn = Promise.resolve()

const commands = {
  role: () => copycat.role,
  session: () => copycat.session.id,
  health: () => copycat.health(),
  clusterId: () => copycat.server.status.clusterId,
  voters: () => copycat.server.cluster.members.flatMap(({ id, type }) => (type === 'voter' ? [id] : [])).sort((a, b) => a - b),
  leader: () => copycat.server.leader,
  transferLeadership: (id) => copycat.server.cluster.transferLeadership(id),
  backup: (file) => copycat.server.cluster.backup(file),
  upgrade: () => copycat.server.cluster.upgrade(),
  token: () => copycat.joinToken(),
  promote: (id) => copycat.server.cluster.promote(id),
  remove: (id, options) => copycat.server.cluster.remove(id, options),
  put: async (key, value) => {
    const opened = await map()
    return void (await opened.set(key, value))
  },
  get: async (key) => (await map()).get(key),
  exists: (timeout) => copycat.exists('/map', { timeout }),
  ticket: async () => (await copycat.create('/tickets', resources[0])).next(),
  lock: async (path) => {
    const lock = await copycat.create(path, DistributedLock)
    return (handle = await lock.lock()).token
  },
  isLockLost: () => handle.signal.aborted,
  block: (millis) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, millis),

  /** Writes new keys, with one resource object, until it is stopped. A refused write ends the process. */
  async startWriting() {
    const written = await map()
    const write = async () => {
      for (let at = 0; !writer.isStopped; at++) {
        await written.set(`${process.pid}/${at}`, at)
        console.log(`wrote ${process.pid}/${at}`)
        await delay(10)
      }
    }

    writer.done = write()
  },
  async stopWriting() {
    writer.isStopped = true
    await writer.done
  },
  missing: async (keys) => {
    const written = await map()
    const found = await Promise.all(keys.map((key) => written.get(key)))
    return keys.filter((_, at) => found[at] === undefined)
  },

  add: async (millis) => {
    const queue = await jobs()
    return void (await queue.add(millis))
  },
  /** Jobs wait after their first line, until the command `resumeJobs`. */
  holdJobs: () => void (jobsMayGoOn = new Promise((resolve) => (commands.resumeJobs = resolve))),
  counts: async () => (await jobs()).counts(),
  async work() {
    const queue = await jobs()
    await queue.work(async ({ data }) => {
      console.log('job began')
      await jobsMayGoOn
      await delay(data)
      await commands.put('job', 'done')
      console.log('job ended')
    })
  },
  /** A loop that nobody guards, so that its last call rejects when Copycat closes. */
  async loop() {
    const written = await map()
    void (async () => {
      for (;;) await written.set('loop', 1)
    })()
  },
  listen: (signal) => void process.once(signal ?? 'SIGTERM', () => console.log('own listener')),
  drainOnSignals: () => void drainOnSignals(copycat),
  port: () => copycat.connection.members[0].port,
  async close() {
    await copycat.close()
    setImmediate(() => process.disconnect())
  },
}

async function answer({ id, command, args }) {
  try {
    process.send({ id, value: await commands[command](...args) })
  } catch (error) {
    process.send({ id, error: `${error.code}: ${error.message}` })
  }
}

process.on('message', (message) => void answer(message))
console.log('ready')
