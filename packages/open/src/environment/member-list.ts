import { isIP } from 'node:net'
import { type Member, parseAddress } from '@copycat/protocol'
import { checkMemberCount } from '@copycat/protocol/internal'
import { ConfigurationError } from '@copycat/utils'

/** Maximum length of a range such as `{0..2}`. It is far more than a cluster should have, so a longer one is a typing mistake. */
const maxMembers = 100

const example = 'such as shop-{0..2}.shop, or a:5001,b:5001,c:5001, or 1=a,2=b,3=c'

/**
 * Reads a list of members. Commas separate its entries. Each is `host`, `host:port` or `id=host:port`, and the default port is
 * 5001. A range such as `{0..2}` stands for one entry with each number. Without ids, the places in the list are the ids, from 1.
 * @param source the variable or option that the list comes from.
 * @throws {ConfigurationError} naming `source`.
 */
export function parseMembers(list: string, source: string): Member[] {
  const wrong = (rule: string): ConfigurationError => new ConfigurationError(source, list, rule)
  const entries: string[] = []
  for (const entry of list.split(',')) {
    entries.push(...expandRange(entry.trim(), wrong))
    checkMemberCount(source, entries.length)
  }

  const members = entries.map((entry, index) => {
    const [, id, address] = /^(?:(\d+)=)?((?:[\w.-]+|\[[\w:.%]+\])(?::\d{1,5})?)$/.exec(entry) ?? []
    if (address === undefined) throw wrong(`must be a list of addresses, ${example}`)

    const hasId = id !== undefined
    const firstHasId = entries[0]!.includes('=')
    if (hasId !== firstHasId) throw wrong('must give an id to either all of its members or none')
    return { id: id === undefined ? index + 1 : Number(id), ...parseAddress(address, source) }
  })

  const ids = new Set(members.map(({ id }) => id))
  const isOutOfRange = members.some(({ id }) => id < 1 || id > 0xffff_ffff)
  if (isOutOfRange || ids.size < members.length) throw wrong('must give each member a different id, 1 or higher')

  const addresses = new Set(members.map(({ host, port }) => `${host.toLowerCase()} ${port}`))
  if (addresses.size < members.length) throw wrong('must give each member a different address')

  return members
}

function expandRange(entry: string, wrong: (rule: string) => ConfigurationError): string[] {
  const [, before, from, to, after] = /^([^{]*)\{(\d+)\.\.(\d+)\}(.*)$/.exec(entry) ?? []
  if (from === undefined) return [entry]

  const length = Number(to) - Number(from) + 1
  if (length < 1 || length > maxMembers) throw wrong(`must have ascending ranges of at most ${maxMembers} numbers, ${example}`)

  // As in a shell, {01..03} keeps its zeros.
  const digits = from.startsWith('0') ? from.length : 0
  return Array.from({ length }, (_, index) => `${before}${String(Number(from) + index).padStart(digits, '0')}${after}`)
}

/**
 * The members whose host matches this machine's host name. Either name may lack the domain, so `shop-0` matches `shop-0.shop`.
 * DNS is never asked: its answers change, and must not decide who votes.
 */
export function membersNamed(hostname: string, members: readonly Member[]): Member[] {
  const own = `${hostname.toLowerCase()}.`
  return members.filter(({ host }) => {
    const listed = `${host.toLowerCase()}.`
    return isIP(host) === 0 && (listed.startsWith(own) || own.startsWith(listed))
  })
}

/** Whether only this machine can reach the host. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || host === '::1' || (isIP(host) === 4 && host.startsWith('127.'))
}
