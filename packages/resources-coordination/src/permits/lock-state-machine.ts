import { opaqueBytes, opaqueText } from '@copycat/kit'
import type { ResourceUser } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { noKey } from './permit-operations.ts'
import { PermitStateMachine } from './permit-state-machine.ts'

/** Operators see so many characters of a key. */
const maxShownKeyLength = 1_000

const serializer = /* @__PURE__ */ new Serializer()

/** The replicated state of a lock: one permit for each key. A request names its key in its data. */
export class LockStateMachine extends PermitStateMachine {
  static override readonly deterministic = true
  static override readonly '~builtIn' = true

  constructor() {
    super(1, 'fixed')
  }

  override *listUsers(key?: string): Iterable<ResourceUser> {
    for (const stored of key === undefined ? this.keysInUse() : [opaqueText(serializer.encode(key))]) {
      const shown = stored === noKey ? {} : { key: shownKey(stored) }
      for (const user of this.lineOf(stored)) yield { ...user, ...shown }
    }
  }

  protected override keyOf(data: string): string {
    return data
  }
}

function shownKey(stored: string): string {
  try {
    const key = serializer.readObject(opaqueBytes(stored))
    if (typeof key === 'string') return key.length > maxShownKeyLength ? `${key.slice(0, maxShownKeyLength)}…` : key
  } catch {
    // Members accept any bytes as a key, and a client may have its own encoding of strings.
  }
  return `(${stored.length} bytes)`
}
