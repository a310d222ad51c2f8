import type { Timer } from '@copycat/utils'
import { limits } from '../formats/fields.ts'
import { UpdateProgress } from '../formats/worker-operations.ts'
import { encodeValue } from './job-values.ts'
import type { QueueConnection } from './queue-connection.ts'
import type { StepOwner } from './step-owner.ts'

/** Milliseconds between two reports of progress. */
const progressInterval = 1_000

/** Implements `Job.updateProgress`. */
export class AttemptProgress {
  private readonly owner: StepOwner
  private readonly queue: QueueConnection
  private progress = ''
  private timer: Timer | undefined

  constructor(owner: StepOwner, queue: QueueConnection) {
    this.owner = owner
    this.queue = queue
  }

  update(value: unknown): void {
    this.progress = encodeValue(this.queue.context, value, 'the progress', limits.progressBytes)
    this.sendSoon()
  }

  stop(): void {
    this.timer?.cancel()
  }

  private sendSoon(): void {
    const { owner, queue } = this
    if (owner.isOver || owner.isReleased) return

    this.timer ??= queue.context.after(progressInterval, () => {
      const { progress } = this

      // Send the next progress update only after this response, so that updates do not pile up during an outage.
      const next = (): void => {
        this.timer = undefined
        if (this.progress !== progress) this.sendSoon()
      }
      queue.submit(new UpdateProgress({ id: owner.id, token: owner.token, progress })).then(next, next)
    })
  }
}
