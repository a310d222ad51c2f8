import { containerKind } from '@copycat/state-machine/internal'
import { CaptureError, timerAdvice } from './capture-error.ts'
import { isObject } from './state-field.ts'

/** For each field, its value, followed by the size of a collection or the values of a plain object. */
type Outline = ReadonlyMap<string, readonly unknown[]>

/**
 * Detects changes to a state machine's fields other than `state`, which a snapshot would lose. It looks one level deep, and
 * cannot see `#private` fields or closures.
 */
export class OtherFields {
  private readonly machine: { readonly state?: unknown }
  private readonly sessions: object
  private readonly initial: Outline

  /**
   * @param machine must be configured, and must not have run a handler yet.
   * @param sessions the executor's view of the open sessions. A machine may keep it in a field, although it changes.
   */
  constructor(machine: object, sessions: object) {
    this.machine = machine
    this.sessions = sessions
    this.initial = this.outline()
  }

  private outline(): Outline {
    const outline = new Map<string, readonly unknown[]>()
    const { state } = this.machine

    for (const [name, value] of Object.entries(this.machine)) {
      if (name === 'state') continue

      // An install updates a plain `state` object in place, so a second reference to it stays valid.
      const mayChange = value === this.sessions || (value === state && isObject(state) && containerKind(state) === 'object')
      outline.set(name, mayChange ? [value] : outlineOf(value))
    }

    return outline
  }

  /**
   * Call it before a command.
   * @returns a function to call afterwards, which describes the change of a field, if any.
   */
  watch(description: string): () => string | undefined {
    const before = this.outline()
    return () => {
      const field = this.changedSince(before)
      if (field === undefined) return undefined

      const { name } = this.machine.constructor
      return `${description} changed ${name}.${field}, but snapshots hold only the field \`state\`. ${remedy(name)}`
    }
  }

  /** @throws {CaptureError} if a field differs from what it was after `configure()`. */
  checkSnapshot(): void {
    const field = this.changedSince(this.initial)
    if (field === undefined) return
    const { name } = this.machine.constructor
    throw new CaptureError(name, field, 'it has changed, but snapshots hold only the field `state`', remedy(name))
  }

  private changedSince(before: Outline): string | undefined {
    const now = this.outline()
    return [...now.keys(), ...before.keys()].find((name) => {
      const one = before.get(name)
      const other = now.get(name)
      return one === undefined || one.length !== other?.length || one.some((value, index) => !Object.is(value, other[index]))
    })
  }
}

function remedy(machine: string): string {
  const forCache = 'make it #private and declare `static privateFieldsAreCaches = true`'
  return `Move it into ${machine}.state, or if it is only a cache, ${forCache}. ${timerAdvice}`
}

function outlineOf(value: unknown): readonly unknown[] {
  if (!isObject(value)) return [value]
  if (Array.isArray(value)) return [value, value.length]
  // Not `instanceof`, which fails for the collections of another realm, as under Jest.
  if (/^\[object (Map|Set)\]$/.test(Object.prototype.toString.call(value))) return [value, (value as Set<unknown>).size]
  const kind = containerKind(value)
  return kind === 'object' || kind === 'bare' ? [value, ...(Object.values(value) as unknown[])] : [value]
}
