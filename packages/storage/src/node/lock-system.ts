import { setTimeout as delay } from 'node:timers/promises'
import { knock, type SocketAnswer } from './liveness-socket.ts'
import { type Viewpoint, readViewpoint } from './lock-owner.ts'

/** What the rules of a lock file ask of the operating system. Tests replace it to play another mount, machine or clock. */
export interface LockSystem {
  readViewpoint(directory: string): Viewpoint
  knock(path: string, name: string): Promise<SocketAnswer>
  /** Both clocks are in milliseconds, and are only ever compared with their own earlier readings. */
  monotonic(): number
  wall(): number
  /** @param options with `ref: false`, the wait does not keep the process alive. */
  sleep(millis: number, options?: { readonly ref: boolean }): Promise<void>
}

export const nodeLockSystem: LockSystem = {
  readViewpoint,
  knock,
  monotonic: () => performance.now(),
  wall: () => Date.now(),
  sleep: (millis, options) => delay(millis, undefined, options),
}
