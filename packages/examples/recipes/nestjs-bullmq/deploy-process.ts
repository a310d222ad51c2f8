// The process of deploy.slow.test.ts. Its first run gets SIGTERM during a job. Its second run prints the state of that job.
// With the argument `fail`, it makes Copycat fail instead.
import { rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { openCopycat } from '@copycat/all'
import { BullMQQueues } from '@copycat/bullmq'
import { Mails, start } from './application.ts'

Mails.prototype.process = async (job) => {
  process.kill(process.pid, 'SIGTERM')

  // Nest and Copycat both handle the signal meanwhile. Neither may cut the job off.
  await delay(1_000)
  await job.log('sent after the signal')
  return 'sent'
}

const { app, mails, web } = await start(await openCopycat({ resources: [BullMQQueues] }))
app.enableShutdownHooks()
const job = await mails.getJob('welcome')
if (process.argv[2] === 'fail') {
  web.listen(0, '127.0.0.1')
  rmSync('data/lock')
} else if (job === undefined) await mails.add('welcome', { to: 'ada@example.org' }, { jobId: 'welcome' })
else {
  console.log(`${await job.getState()} in attempt ${job.attemptsStarted}`)
  process.kill(process.pid, 'SIGTERM')
}
