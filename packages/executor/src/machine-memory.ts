import type { MemoryCount } from '@copycat/state-machine/runtime'
import { countMemory } from '@copycat/state-machine/internal'

/** Estimated bytes of memory of an executor itself, and of each handler that it has registered. */
const executorBytes = 6_000
const handlerBytes = 650

/** Caches the memory size of a machine's state. The executor drops this object when the state changes. */
export class MachineMemory {
  private bytes: number | undefined;

  /**
   * Estimates the bytes of memory of `parts`.
   * @param foreign objects that the parts may refer to, but that are not state.
   */
  *count(parts: readonly unknown[], foreign: readonly object[], handlers: number): MemoryCount {
    this.bytes ??= yield* countMemory(parts, foreign)
    return executorBytes + handlers * handlerBytes + this.bytes
  }
}
