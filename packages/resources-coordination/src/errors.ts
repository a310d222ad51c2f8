import { CopycatError, type CopycatErrorOptions, type InstanceTest, shareClass } from '@copycat/utils'

/** This instance of an election has no leadership to resign. Its code is `COPYCAT_NOT_HELD`. */
export class NotHeldError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'NotHeldError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_NOT_HELD', message, { outcome: 'not-applied', ...options })
  }
}

/**
 * A party left the barrier before all had arrived. The call of every waiting party rejects with this error. They may arrive
 * again. Its code is `COPYCAT_BARRIER_BROKEN`.
 */
export class BarrierBrokenError extends CopycatError {
  static override readonly [Symbol.hasInstance]: InstanceTest = /* @__PURE__ */ shareClass(this, 'BarrierBrokenError')

  constructor(message: string, options: CopycatErrorOptions = {}) {
    super('COPYCAT_BARRIER_BROKEN', message, { outcome: 'applied', ...options })
  }
}
