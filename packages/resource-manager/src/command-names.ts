import type { ResourceId } from '@copycat/core/internal'
import { ManagerTag, operationHeaderBytes, operationResource, readTransaction } from '@copycat/core/internal'
import { isWireName } from '@copycat/protocol'
import { runToEnd } from '@copycat/state-machine'
import type { LogIndex } from '@copycat/utils'
import { readCreate, readDeletion, readPreparedCreate } from './manager-fields.ts'
import { readResources } from './table/manager-snapshot.ts'

/** The description of a transaction lists at most this many of its commands. */
const maxParts = 5

/** Describes the commands in a log without running them, so it needs no resource types. */
export class CommandNames {
  private readonly paths = new Map<ResourceId, string>()

  /** Learns the paths of the resources in a snapshot. */
  addSnapshot(chunks: Iterable<Uint8Array>): void {
    try {
      runToEnd(readResources(chunks, ({ id, path }) => void this.paths.set(id, path)))
    } catch {
      // The snapshot is not a resource manager's: the server runs a plain state machine, which has no resources.
    }
  }

  /**
   * The operation with its path, as in `put /carts`. Call it for every command in order, so that it learns of new resources.
   * @returns `''` if the command cannot be read.
   */
  describe(command: Uint8Array, index: LogIndex): string {
    try {
      return this.describeManagerCommand(command, index)
    } catch {
      return nameAt(command, 0) ?? ''
    }
  }

  private describeManagerCommand(command: Uint8Array, index: LogIndex): string {
    const { length } = command
    switch (command[0]) {
      case ManagerTag.create: {
        const { path, type: key } = readCreate(command, 0, length)
        // A resource's id is the index of its `create`. If the resource existed already, this map entry is never looked up.
        this.paths.set(index, path)
        return `create ${path} as ${key}`
      }
      case ManagerTag.preparedCreate: {
        const { path, type } = readPreparedCreate(command, 0, length)
        this.paths.set(index, path)
        return `create ${path} as ${type}`
      }
      case ManagerTag.suspend:
        return `suspend ${this.pathOf(operationResource(command, 0))}`
      case ManagerTag.resume:
        return `resume ${this.pathOf(operationResource(command, 0))}`
      case ManagerTag.delete:
      case ManagerTag.discard:
        return `delete ${readDeletion(command, 0, length).path}`
      case ManagerTag.transaction:
      case ManagerTag.outcomeWithWrites:
      case ManagerTag.preparedTransaction: {
        const { commands } = readTransaction(command, 0, length)
        const named = commands
          .slice(0, maxParts)
          .map(({ start, end }) => this.describeResourceCommand(command.subarray(start, end)))
        return `transaction: ${named.join(', ')}${commands.length > maxParts ? `, and ${commands.length - maxParts} more` : ''}`
      }
      default:
        return this.describeResourceCommand(command)
    }
  }

  private describeResourceCommand(command: Uint8Array): string {
    if (command[0] === ManagerTag.outcome) return `outcome ${this.pathOf(operationResource(command, 0))}`

    const name = command[0] === ManagerTag.command ? nameAt(command, operationHeaderBytes) : undefined
    if (name === undefined) throw new RangeError('this is not a resource command')
    return `${name} ${this.pathOf(operationResource(command, 0))}`
  }

  private pathOf(id: ResourceId): string {
    return this.paths.get(id) ?? `(deleted resource ${id})`
  }
}

/** The name of the operation that begins at `start`. */
function nameAt(bytes: Uint8Array, start: number): string | undefined {
  const length = bytes[start] ?? 0
  const name = String.fromCharCode(...bytes.subarray(start + 1, start + 1 + length))
  return name.length === length && isWireName(name) ? name : undefined
}
