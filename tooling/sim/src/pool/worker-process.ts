import type { Job } from './job.ts'
import { runJob } from './run-job.ts'

// Runs make many errors, and stack traces are slow. A replay of the seed shows them.
Error.stackTraceLimit = 0

// Promises that a run leaves behind may still reject after its end. During the run the simulator reports rejections itself.
process.on('unhandledRejection', () => {})

process.on('message', (job: Job) => {
  void runJob(job).then(
    (outcome) => process.send?.(outcome),
    (error: unknown) => {
      console.error(error)
      process.exit(1)
    },
  )
})
