import type { Copycat, ResourceType } from '@copycat/core'
import { lacksDefinition } from '@copycat/core/internal'
import { type ResourceManagerOptions, SingleResource } from '@copycat/resource-manager'
import { submitAll } from './submit-all.ts'
import { readBackup } from '@copycat/raft/recovery'
import { checkOptions, ConfigurationError, type Context, SystemContext } from '@copycat/utils'

/**
 * Options of {@link restoreResource}.
 * @inline
 */
export interface RestoreResourceOptions {
  /** Path of the backup file. */
  readonly file: string
  /** Path of the resource in the backup. */
  readonly path: string
  /** Must list the type of this resource. A defined resource needs no type, and neither do the others in the backup. */
  readonly resources: readonly ResourceType[]
  /**
   * The path of the resource to write in the running cluster.
   * @default `path`
   */
  readonly to?: string | undefined
  /**
   * Whether the resource may exist already. Then maps, sets and values keep what they have, and get what they lack. A counter is
   * set only if it is 0. A queue or job queue gets all items once more, and a job queue also gets its old settings and schedules.
   * @default false
   */
  readonly merge?: boolean | undefined
  /** The replicas' serializer. Needed if a custom resource stores instances of your classes. */
  readonly serializer?: ResourceManagerOptions['serializer']
  /** @default `new SystemContext()` */
  readonly context?: Context | undefined
}

/** What {@link restoreResource} has done. */
export interface RestoredResource {
  /** The name of the resource's type, such as `map`. */
  readonly type: string
  /** How many commands were sent to restore the resource: for a collection, one for each entry. */
  readonly commands: number
  /** The date of the last entry in the backup, in milliseconds since 1970. */
  readonly timeOfDay: number
}

/**
 * Restores one resource from a backup into a running cluster, using ordinary commands. The client therefore needs the `create`,
 * `read` and `write` permissions, and other clients see the resource fill up. Values that have expired since the backup are left
 * out, and so are ephemeral ones. It works for every resource whose state machine has the method `recreate`: maps, sets, queues,
 * job queues, atomic values and counters. The file and the resource must fit in memory.
 *
 * A resource from `defineResource` is restored with its version and its timers. That bypasses its handlers, so the client also
 * needs the `admin` permission, the path must be free, and the resource rejects calls until it is complete.
 * @throws (rejects) {ConfigurationError} before anything is changed: the backup has no such resource, it cannot be restored, or
 * it exists without `merge`. As `readBackup` and as the commands do; in that case, part of the resource may have been written.
 */
export async function restoreResource(copycat: Copycat, options: RestoreResourceOptions): Promise<RestoredResource> {
  checkOptions(
    options,
    { file: true, path: true, resources: true, to: true, merge: true, serializer: true, context: true },
    'restoreResource(options)',
  )
  const { file, path, resources, to = path, merge = false, serializer, context = new SystemContext() } = options

  const single = new SingleResource(path, resources, serializer === undefined ? {} : { serializer })
  const { time, timeOfDay } = await readBackup({ file, stateMachine: single, context })

  const { type } = single
  if (type === undefined)
    throw new ConfigurationError('path', path, 'must name a resource in the backup', `the backup has no resource at '${path}'`)

  if (!single.canRecreate)
    throw new ConfigurationError(
      'path',
      path,
      'must name a resource that holds data',
      `'${path}' is a ${type.type}, which has no data that can be restored on its own`,
    )

  if (lacksDefinition(type) && (await copycat.exists(to)))
    throw new ConfigurationError(
      'to',
      to,
      'must be an unused path',
      `'${to}' already exists, and a defined resource cannot be merged: delete it first, or restore to another path`,
    )
  if (!merge && (await copycat.exists(to)))
    throw new ConfigurationError(
      'merge',
      merge,
      'must be true',
      `'${to}' already exists: pass merge: true to add to it, or choose another path with the \`to\` option. `
        + 'Merging into a queue or job queue duplicates the items that it still has',
    )

  const resource = await copycat.create(to, type)
  const now = time + Math.max(0, context.wall() - timeOfDay)
  const count = await submitAll(resource, single.recreate(now, resource['~context'].client.revision)!)
  return { type: type.type, commands: count, timeOfDay }
}
