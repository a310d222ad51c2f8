import type {
  AccountVisitor,
  MemoryAccount,
  MemoryCount,
  QuotaTarget,
  RuntimeAccounting,
  RuntimeAdmission,
} from '@copycat/state-machine/runtime'
import type { SessionRegistry } from './sessions/session-registry.ts'

/** Bytes of memory that a session takes in a server, without its results and events. */
const sessionBytes = 1_100

/** Measures the memory of the replicated state on this server. The numbers are local, and never affect the result of an entry. */
export class StateMemory {
  /** Whether the state machine can measure its memory. If not, no memory quota is enforced. */
  readonly isCountable: boolean
  private readonly runtime: RuntimeAccounting & RuntimeAdmission
  private readonly sessions: SessionRegistry

  constructor(runtime: RuntimeAccounting & RuntimeAdmission, sessions: SessionRegistry) {
    this.isCountable = runtime.countMemory !== undefined
    this.runtime = runtime
    this.sessions = sessions
  }

  /**
   * Memory growth that no command has caused, as from timers, in equivalent command bytes. See {@link
   * RuntimeAccounting.backgroundBytes}.
   */
  get backgroundBytes(): number {
    return this.runtime.backgroundBytes ?? 0
  }

  /** Measures, in steps, the bytes of memory of the state machine and the sessions. Results and events have their own quota. */
  *count(isShort: boolean, visit?: AccountVisitor): MemoryCount {
    const machine = this.runtime.countMemory?.(isShort, visit)
    const machineBytes = machine === undefined ? 0 : yield* machine
    return machineBytes + this.sessions.size * sessionBytes
  }

  /** The memory account of a resource, or undefined if there is none with this id. */
  account(id: number): MemoryAccount | undefined {
    return this.runtime.memoryAccount?.(id)
  }

  /** See `RuntimeAccounting.trimCommand`. */
  trimCommand(id: number, maxBytes: number): Uint8Array | undefined {
    return this.runtime.trimCommand?.(id, maxBytes)
  }

  /** The resources that an encoded command may grow. See `RuntimeAccounting.growthOf`. */
  growthOf(bytes: Uint8Array, start: number, end: number): readonly QuotaTarget[] {
    return this.runtime.growthOf(bytes, start, end)
  }
}
