import { createHash } from 'node:crypto'
import { formatAddress, type Member, parseAddress } from '@copycat/protocol'
import type { Address } from '@copycat/transport'
import { invalidToken } from './errors.ts'

/** What a machine needs in order to join a cluster. */
export interface JoinToken {
  readonly clusterId: string
  readonly addresses: readonly Address[]
  /** The members' secrets. There are several during a rotation, and a new member must accept them all. */
  readonly secrets: readonly string[]
}

/** Makes a token recognizable, both for people and for scanners that look for leaked credentials. */
const prefix = 'copycat_'

const checksumLength = 8

/** A token is {@link prefix}, then `[clusterId, addresses, secrets]` as JSON in base64url, then a checksum of that text. */
export function encodeJoinToken(clusterId: string, members: readonly Member[], secrets: readonly string[]): string {
  const body = Buffer.from(JSON.stringify([clusterId, members.map(formatAddress), secrets])).toString('base64url')
  return `${prefix}${body}${checksumOf(body)}`
}

/**
 * Reads a token. White space is ignored, because mail programs and terminals wrap long lines.
 * @param source the variable or option that the token comes from.
 * @throws {CopycatError} `COPYCAT_INVALID_TOKEN`, without any part of the text.
 */
export function decodeJoinToken(text: string, source: string): JoinToken {
  const token = text.replace(/\s/g, '')
  const body = token.slice(prefix.length, -checksumLength)
  const decoded = token === `${prefix}${body}${checksumOf(body)}` ? parsed(body) : undefined
  if (decoded !== undefined) return decoded

  const name = `${source.startsWith('COPYCAT_') ? 'variable' : 'option'} ${source}`
  throw invalidToken(`${name} must be a join token. Part of it may have been lost when it was copied`)
}

/** Whether the value is a token, or the beginning of one. */
export function looksLikeJoinToken(value: unknown): boolean {
  // Every body starts with `["`, so a name such as `copycat_data` is not mistaken for a token.
  return typeof value === 'string' && ['WyI', 'WyJ'].some((start) => value.includes(`${prefix}${start}`))
}

function checksumOf(body: string): string {
  return createHash('sha256').update(body).digest('hex').slice(0, checksumLength)
}

function parsed(body: string): JoinToken | undefined {
  try {
    const [clusterId, addresses, secrets] = JSON.parse(Buffer.from(body, 'base64url').toString()) as [string, string[], string[]]
    if (![clusterId, ...addresses, ...secrets].every((part) => typeof part === 'string')) return undefined
    return { clusterId, addresses: addresses.map((address) => parseAddress(address)), secrets }
  } catch {
    // The error of `JSON.parse` would quote the secret.
    return undefined
  }
}
