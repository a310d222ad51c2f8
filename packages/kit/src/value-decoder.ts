import type { DecodeErrorOptions, DecodeFailure, ListenerOptions } from '@copycat/core'
import { SerializationError, type Serializer } from '@copycat/serializer'
import { formatValue, Listeners, type Logger } from '@copycat/utils'
import { LogLimit } from '@copycat/utils/flow'

/** What a {@link ValueDecoder} returns in place of a value that it has reported. */
export const undecodable: unique symbol = Symbol.for('copycat.undecodable') as never

/** A decoded value, or {@link undecodable}. */
export type Decoded<T> = T | typeof undecodable

/** A decoder logs its first eight failures, and then one a minute. */
const warningRate = { burst: 8, interval: 60_000 }

const advice = 'register its classes in this process, or pass onDecodeError to skip such values'

/** The resource whose values are decoded. */
interface Origin {
  readonly path: string
  readonly serializer: Serializer
  readonly logger: Logger
  readonly client: { monotonic(): number }
}

/**
 * Decodes the values of one listener. It reports an undecodable value to `onDecodeError`, or else to the log, because a listener
 * has no caller to throw to. The listener misses that value, so `onGap` is called too.
 * For everything else, use {@link ValueDecoder.strict}.
 * @experimental
 */
export class ValueDecoder {
  private readonly origin: Origin
  private readonly listeners: Listeners<DecodeFailure>
  private readonly gaps: Listeners<void>
  private isStrict = false
  private skippedCount = 0
  private warningLimit: LogLimit | undefined

  constructor(resource: { readonly '~context': Origin }, options: Pick<ListenerOptions, 'onDecodeError' | 'onGap'> | undefined) {
    this.origin = resource['~context']
    this.listeners = new Listeners(this.origin.logger)
    this.gaps = new Listeners(this.origin.logger)
    if (options?.onGap !== undefined) this.gaps.add(options.onGap)
    if (options?.onDecodeError !== undefined) this.listeners.add(options.onDecodeError)
  }

  /** A decoder for an iteration or a local copy. Without `onDecodeError`, it throws `SerializationError` instead of logging. */
  static strict(resource: { readonly '~context': Origin }, options: DecodeErrorOptions | undefined): ValueDecoder {
    const decoder = new ValueDecoder(resource, options?.onDecodeError && { onDecodeError: options.onDecodeError })
    decoder.isStrict = true
    return decoder
  }

  /** @param read custom decoder for the bytes. Without it, the resource's serializer decodes them. */
  decode<T>(bytes: Uint8Array, key?: unknown, read?: (bytes: Uint8Array) => T): Decoded<T> {
    try {
      return read === undefined ? this.origin.serializer.readObject<T>(bytes) : read(bytes)
    } catch (error) {
      this.report({ path: this.origin.path, key, bytes: new Uint8Array(bytes), error })
      return undecodable
    }
  }

  /**
   * Calls `listener` with the value, if it is readable.
   * @returns what the listener returns.
   */
  notify<T>(bytes: Uint8Array, listener: (value: T) => void): void {
    const value = this.decode<T>(bytes)
    return value === undecodable ? undefined : listener(value)
  }

  /**
   * Decodes the previous value of a change. If that fails, it is treated as missing and not reported, because it has just been
   * overwritten.
   * @param bytes undefined if there was no previous value; null if it did not fit into the event.
   */
  previous<T>(bytes: Uint8Array | undefined | null): { previous: T | undefined; isPreviousMissing: boolean } {
    try {
      if (bytes !== null) return { previous: bytes && this.origin.serializer.readObject<T>(bytes), isPreviousMissing: false }
    } catch {
      // Ignored: the failure was reported when the value was written.
    }
    return { previous: undefined, isPreviousMissing: true }
  }

  report(value: DecodeFailure): void {
    if (this.listeners.size > 0) this.listeners.notify(value)
    else if (this.isStrict) throw new SerializationError(`${describe(value)}: ${advice}`, value.error)
    else this.warn(value)

    this.gaps.notify()
  }

  private warn(failure: DecodeFailure): void {
    this.skippedCount += 1
    this.warningLimit ??= new LogLimit(warningRate)
    if (this.warningLimit.admit(this.origin.client.monotonic()) === undefined) return

    const outcome = `which was skipped (${this.skippedCount} so far; see the onDecodeError option)`
    this.origin.logger.warn(`${describe(failure)}, ${outcome}`, failure.error)
  }
}

function describe({ path, key, bytes }: DecodeFailure): string {
  const underKey = typeof key === 'string' || typeof key === 'number' ? ` under ${formatValue(key, 100)}` : ''
  return `'${path}' has an undecodable ${bytes.length}-byte value${underKey}`
}
