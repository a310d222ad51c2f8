import type { AccountVisitor, MemoryAccount, MemoryCount, StateMachineRuntime } from '@copycat/state-machine/runtime'
import { type MemoryMember, ObservedRuntime } from './observed-runtime.ts'

/**
 * An `ObservedRuntime` that also lets the server measure the state's memory. Measuring adds scheduler events and CPU time, so
 * only runs that test memory quotas use it.
 */
export class CountingRuntime extends ObservedRuntime implements Required<Pick<StateMachineRuntime, MemoryMember>> {
  get backgroundBytes(): number {
    return this.inner.backgroundBytes ?? 0
  }

  countMemory(isShort: boolean, visit?: AccountVisitor): MemoryCount {
    return this.inner.countMemory!(isShort, visit)
  }

  memoryAccount(id: number): MemoryAccount | undefined {
    return this.inner.memoryAccount?.(id)
  }

  trimCommand(id: number, maxBytes: number): Uint8Array | undefined {
    return this.inner.trimCommand?.(id, maxBytes)
  }
}
