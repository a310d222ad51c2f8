import { constants } from 'node:os'

const errno = -constants.errno.EDQUOT
const unnamed = `Unknown system error ${errno}`

/** What Node.js throws when a disk quota is used up, as seen on btrfs. It has no name for `EDQUOT`. */
export const quotaErrors: Readonly<Record<'synchronous' | 'asynchronous', Error>> = {
  synchronous: Object.assign(new Error('UNKNOWN: unknown error, write'), { errno, code: 'UNKNOWN', syscall: 'write' }),
  asynchronous: Object.assign(new Error(`${unnamed}: ${unnamed}, write`), { errno, code: unnamed, syscall: 'write' }),
}
