// Stores the SHA-256 hash of each file in a folder. Run it with `node indexer.mjs FOLDER`, and stop it with Ctrl+C.
// If you run several instances, they share the work, and take over from any that crashes.
import { createHash } from 'node:crypto'
import { createReadStream, existsSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import path from 'node:path'
import {
  DistributedAtomicLong,
  DistributedAtomicValue,
  DistributedJobQueue,
  DistributedLock,
  DistributedMap,
  openCopycat,
} from '@copycat/all'

const folder = process.argv[2]
if (folder === undefined || !existsSync(folder)) {
  console.error('Name an existing folder to index, as in: node indexer.mjs ../photos')
  process.exit(2)
}

// A crashed instance's jobs are taken over after both of these have passed. The defaults add up to 35 seconds.
const sessionTimeout = 2_000
const lockDuration = 2_000

const copycat = await openCopycat({ sessionTimeout })
const files = await copycat.create('/files', DistributedJobQueue)
const hashes = await copycat.create('/hashes', DistributedMap)
const indexed = await copycat.create('/indexed', DistributedAtomicLong)
const reports = await copycat.create('/reports', DistributedJobQueue)
const summary = await copycat.create('/summary', DistributedAtomicValue)
const summaryLock = await copycat.create('/summary-lock', DistributedLock)

await files.work(indexFile, { concurrency: 32, lockDuration })

// Every instance declares the schedule, but each run goes to only one of them.
await reports.work(writeSummary, { lockDuration })
await reports.schedule('summary', { every: 1_000, overlap: true }, null)

await addJobs(await listFiles(path.resolve(folder)))

async function indexFile(job) {
  const file = job.data
  const hash = await hashFile(file, job.signal)

  // After a crash, a file may be read again. But only one attempt can complete the job, so the file is counted exactly once.
  await copycat.transaction((t) => {
    t.on(hashes).set(file, hash)
    t.on(indexed).increment(1)
    t.on(files).complete(job)
  })
}

async function writeSummary() {
  // Runs can overlap. The lock keeps a slow one from overwriting a newer summary.
  await summaryLock.withLock(async (handle) => {
    const [count, jobs] = await Promise.all([indexed.get(), files.counts()])
    const text = `${count} indexed, ${jobs.waiting + jobs.active + jobs.retrying} to do, ${jobs.failed} failed`
    if (text === (await summary.get())) return

    await copycat.transaction((t) => {
      t.require(handle)
      t.on(summary).set(text)
    })
    console.log(text)
  })
}

async function addJobs(paths) {
  // Every instance adds all files when it starts. The key makes the queue ignore a file until a day after its job has finished.
  const day = 24 * 60 * 60 * 1_000
  const jobs = paths.map((file) => ({ data: file, key: file, keyTtl: day, attempts: 3 }))

  let newJobs = 0
  while (jobs.length > 0) {
    const added = await files.addBulk(jobs.splice(0, 500))
    newJobs += added.filter((job) => job.isNew).length
  }

  console.log(`found ${paths.length} files, of which ${newJobs} were new to the queue`)
}

async function listFiles(directory) {
  // A folder that can't be read gets a job too, which fails, so that it isn't left out silently.
  const entries = await readdir(directory, { withFileTypes: true }).catch(() => undefined)
  if (entries === undefined) return [directory]

  const found = []
  for (const entry of entries) {
    const child = path.join(directory, entry.name)
    if (entry.isDirectory()) found.push(await listFiles(child))
    else if (entry.isFile()) found.push(child)
  }

  return found.flat()
}

async function hashFile(file, signal) {
  const hash = createHash('sha256')
  for await (const chunk of createReadStream(file, { signal })) hash.update(chunk)

  return hash.digest('hex')
}
