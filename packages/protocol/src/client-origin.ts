import { ConfigurationError } from '@copycat/utils'
import { escapeControls } from '@copycat/utils/internal'

/** The maximum length of a client's name, in characters. */
const maxNameLength = 100

/** The name and address of a client, for display. */
export interface ClientOrigin {
  /** The client's option `name`, or `''`. **It is not authenticated**, so no permission or limit depends on it. */
  readonly name: string
  /** The name that a secret or a certificate has authenticated, or else `@` and the client's host. Limits apply to this name. */
  readonly account: string
  /** The network address from which the client connected, as seen by the member that accepted the connection. */
  readonly address: string
}

/** The client of a session, as it was when the session began. */
export interface SessionOrigin extends ClientOrigin {
  /** The cluster's time of day when the session began, in milliseconds since 1970. */
  readonly startedAt: number
}

/** Describes a client, as in `"web-1/4711" (client web, from 10.0.0.7:50312)`. The quotes mark the unauthenticated name. */
export function originText({ name, account, address }: ClientOrigin): string {
  const proved = account === '' || account.startsWith('@') ? '' : `client ${account}, `
  return escapeControls(`${name === '' ? 'an unnamed client' : JSON.stringify(name)} (${proved}from ${address})`)
}

/**
 * Checks the option `name` of a client.
 * @throws {ConfigurationError}
 */
export function checkClientName(name: unknown): void {
  if (typeof name !== 'string' || claimedName(name) !== name)
    throw new ConfigurationError(
      'name',
      name,
      `must be a string of at most ${maxNameLength} characters, without control characters`,
    )
}

/**
 * Truncates and escapes an untrusted client name, so that it is safe to store and display. Servers apply it to whatever a client
 * sends.
 */
export function claimedName(text: string): string {
  return shortText(text, maxNameLength)
}

/** Truncates untrusted text, and makes it printable and well-formed. */
export function shortText(text: string, maxLength: number): string {
  return escapeControls(text.slice(0, maxLength))
    .slice(0, maxLength)
    .replace(/\p{Surrogate}/gu, '?')
}
