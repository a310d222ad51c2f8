import type { Copycat } from '@copycat/core'
import type { Context } from '@copycat/utils'
import { BullMQQueues } from './bullmq-queues.ts'

/** The details from which BullMQ builds its error for a refused command. */
export interface Refusal {
  readonly code: number
  readonly command: string
  readonly jobId?: string
  readonly parentKey?: string
  readonly state?: string
}

/** The dependencies of a backend. They are injected because the simulator has its own clocks, and does not load BullMQ. */
export interface Environment {
  readonly copycat: Pick<Copycat, 'create' | 'isOpen'>
  /** Returns the path of the Copycat resource that stores a queue. */
  readonly pathOf: (name: string, prefix: string) => string
  /** The current time in milliseconds since 1970, from the clock that BullMQ uses. */
  readonly now: () => number
  readonly context: Pick<Context, 'monotonic' | 'timer'>
  readonly errorOf: (refusal: Refusal) => Error
  /** The error by which BullMQ recognises a closed connection. */
  readonly closedError: () => Error
}

/** What the backends of one factory share. */
export class Host {
  readonly environment: Environment
  private readonly resources = new Map<string, Promise<BullMQQueues>>()

  constructor(environment: Environment) {
    this.environment = environment
  }

  /** Creates the resource when it is first used. If that fails, the next use tries again. */
  open(path: string): Promise<BullMQQueues> {
    let resource = this.resources.get(path)
    if (resource === undefined) {
      resource = this.environment.copycat.create(path, BullMQQueues)
      this.resources.set(path, resource)
      resource.catch(() => this.resources.delete(path))
    }

    return resource
  }
}
