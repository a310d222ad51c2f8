import { TransportError } from '@copycat/transport'
import { type Context, CopycatError, type Logger, withoutAsyncContext } from '@copycat/utils'

type Addresses = { address: string; family: number }[]

/** Milliseconds for which a connection waits for a fresh answer before it uses the last one. */
const freshWait = 100

/** A look-up that takes this many milliseconds is slow. */
const slowMillis = 2_000

/** The most names that are remembered. */
const maxNames = 256

interface Name {
  readonly host: string
  /** The last answer. */
  addresses?: Addresses | undefined
  /** The look-up that is running or queued. */
  pending?: Promise<Addresses> | undefined
  /** Whether the last look-up was slow. Undefined until the first one has ended. */
  isSlow?: boolean
}

/**
 * Looks up the host names of a transport without holding up its process. Node.js runs two look-ups at a time and cannot cancel
 * them, so redialing a name that gets no answer would starve all others, including the application's. This cache repeats only
 * one look-up at a time, and uses the last answer meanwhile.
 */
export class DnsCache {
  private readonly resolve: (host: string) => Promise<Addresses>
  private readonly context: Context
  private readonly logger: Logger
  private readonly names = new Map<string, Name>()
  private readonly queue: { readonly name: Name; readonly start: () => void }[] = []
  private running = 0

  /** @param resolve asks the operating system, as `dns.promises.lookup` does with `all: true`. */
  constructor(
    resolve: (host: string) => Promise<Addresses>,
    { context, logger }: { readonly context: Context; readonly logger: Logger },
  ) {
    this.resolve = resolve
    this.context = context
    this.logger = logger
  }

  /** The `lookup` option for `net.connect`. */
  readonly lookup = (
    host: string,
    { all }: { readonly all?: boolean | undefined },
    callback: (error: Error | null, address: string | Addresses, family?: number) => void,
  ): void => {
    this.findAddresses(host).then(
      (found) => (all === true ? callback(null, found) : callback(null, found[0]!.address, found[0]!.family)),
      (error: Error) => callback(error, []),
    )
  }

  /** Throws the error of a failed attempt to connect to `host`. If it timed out waiting for DNS, the message says so. */
  rethrow(host: string, error: unknown): never {
    const { pending, addresses } = this.names.get(host) ?? {}
    if (!CopycatError.is(error, 'COPYCAT_TRANSPORT_CONNECT_TIMEOUT') || pending === undefined || addresses !== undefined)
      throw error
    throw new TransportError('COPYCAT_TRANSPORT_CONNECT_TIMEOUT', `DNS has not answered for ${host} yet`, { cause: error })
  }

  /** Drops the queued look-ups, which would keep the process alive. */
  close(): void {
    this.queue.length = 0
  }

  private findAddresses(host: string): Promise<Addresses> {
    const { names, context } = this
    const name = names.get(host) ?? { host }
    names.delete(host)
    names.set(host, name)
    if (names.size > maxNames) names.delete(names.keys().next().value!)

    name.pending ??= withoutAsyncContext(() => this.refresh(name))
    const fresh = name.pending
    const { addresses } = name
    if (addresses === undefined) return fresh

    return new Promise((resolve, reject) => {
      const timer = context.timer(context.monotonic() + freshWait, () => resolve(addresses))
      void fresh.then(resolve, reject).finally(() => timer.cancel())
    })
  }

  private async refresh(name: Name): Promise<Addresses> {
    const { context, logger, queue } = this
    // A name's first look-up does not queue, so that a starting member finds the healthy ones at once.
    if (this.running > 0 && name.isSlow !== undefined) await new Promise<void>((start) => queue.push({ name, start }))
    else this.running += 1

    const startedAt = context.monotonic()
    try {
      name.addresses = await this.resolve(name.host)
      return name.addresses
    } catch (error) {
      // A name that no longer exists must not lead to its old address, which another machine may have by now.
      if ((error as { code?: unknown }).code === 'ENOTFOUND') name.addresses = undefined
      if (name.addresses === undefined) throw error
      return name.addresses
    } finally {
      const millis = Math.round(context.monotonic() - startedAt)
      if (millis >= slowMillis && name.isSlow !== true)
        logger.warn(`a DNS look-up of ${name.host} took ${millis} ms. Check this machine's name servers`)
      name.isSlow = millis >= slowMillis

      name.pending = undefined
      this.startNext()
    }
  }

  /** Passes on the place of a look-up that has ended. Names that answer quickly go first. */
  private startNext(): void {
    const { queue } = this
    const quick = queue.findIndex(({ name }) => name.isSlow === false)
    if (this.running > 1 || queue.length === 0) {
      this.running -= 1
      return
    }

    const [next] = queue.splice(Math.max(quick, 0), 1)
    next!.start()
  }
}
