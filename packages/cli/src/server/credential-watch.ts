import { unwatchFile, watchFile } from 'node:fs'
import type { Logger, TcpTransport } from '@copycat/all'
import type { ServerAccess } from './settings.ts'

/** A custom transport may lack any of these. */
type Reloadable = Pick<TcpTransport, 'name'>
  & Partial<Pick<TcpTransport, 'hasSecrets' | 'reloadSecrets' | 'reloadCertificates' | 'certificateEnd'>>

type Secrets = NonNullable<ServerAccess['transport']['secrets']>

/** What a {@link CredentialWatch} needs of its server. */
export interface CredentialPorts {
  /** Reads the settings again. */
  read(): ServerAccess
  /** Calls `reload` with the secrets that the transport should have from now on, given those that were read, if any. */
  reloadSecrets(secrets: Secrets | undefined, reload: (secrets: Secrets) => void): void
}

/** Polling interval in milliseconds. File system events would miss the symlink swaps by which Kubernetes updates secrets. */
const interval = 1_000

/** A key and its certificate change together. Changes within this many milliseconds lead to one reload. */
const settling = 200

/** Reloads a transport's secrets and certificates when their files change. Invalid ones are logged, and the old ones stay. */
export class CredentialWatch implements Disposable {
  private readonly transport: Reloadable
  private readonly ports: CredentialPorts
  private readonly logger: Logger
  private readonly files = new Set<string>()
  private timer: NodeJS.Timeout | undefined

  constructor(transport: Reloadable, files: readonly string[], logger: Logger, ports: CredentialPorts) {
    this.transport = transport
    this.ports = ports
    this.logger = logger
    this.watch(files)
    this.warnOfExpiry()
  }

  /** Schedules a reload, debounced by `settling` milliseconds. */
  readonly scheduleReload = (): void => {
    clearTimeout(this.timer)
    this.timer = setTimeout(() => this.attempt('secrets and certificates', () => this.reload()), settling).unref()
  };

  [Symbol.dispose](): void {
    clearTimeout(this.timer)
    for (const file of this.files) unwatchFile(file, this.scheduleReload)
  }

  private reload(): void {
    const {
      files,
      transport: { secrets, tls },
    } = this.ports.read()
    this.watch(files)

    this.attempt('secrets', () => {
      if (secrets === undefined && this.transport.hasSecrets !== true) return
      if (this.transport.reloadSecrets === undefined) throw new Error(`the transport ${this.transport.name} needs a restart`)

      this.ports.reloadSecrets(secrets, (all) => this.transport.reloadSecrets!(all))
      this.logger.info('reloaded its secrets')
    })

    this.attempt('certificates', () => {
      if (tls === undefined && this.transport.certificateEnd === undefined) return
      if (tls === undefined) throw new Error('the configuration no longer has tls, and turning that off needs a restart')
      if (this.transport.reloadCertificates === undefined) throw new Error(`the transport ${this.transport.name} needs a restart`)

      this.transport.reloadCertificates(tls)
      this.warnOfExpiry()
    })
  }

  private attempt(what: string, reload: () => void): void {
    try {
      reload()
    } catch (error) {
      this.logger.error(`could not reload its ${what}, and is still using the previous ones`, error)
    }
  }

  private watch(files: readonly string[]): void {
    for (const file of files) {
      if (!this.files.has(file)) watchFile(file, { interval, persistent: false }, this.scheduleReload)
      this.files.add(file)
    }
  }

  private warnOfExpiry(): void {
    const end = this.transport.certificateEnd
    if (end === undefined) return

    if (end > Date.now()) this.logger.info(`uses a certificate that expires at ${new Date(end).toISOString()}`)
    else this.logger.error(`uses a certificate that expired at ${new Date(end).toISOString()}`)
  }
}
