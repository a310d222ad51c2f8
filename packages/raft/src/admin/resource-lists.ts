import type {
  LargestResourcesOptions,
  ResourceListOptions,
  ResourceStatus,
  ResourceUserListOptions,
  ResourceUserStatus,
} from '@copycat/protocol'
import type { RuntimeInspection } from '@copycat/state-machine/runtime'
import { checkInteger, checkOptions, ConfigurationError, type Context } from '@copycat/utils'
import type { AdminRequests } from './admin-requests.ts'
import { largestAccounts } from './largest-accounts.ts'

const defaultLimit = 100
const maxLimit = 1_000

/** The users before a page are read too, in the same turn of the event loop. */
const maxUserOffset = 10_000

/** Answers operators' questions about resources from this member's state. */
export class ResourceLists {
  private readonly requests: AdminRequests
  private readonly runtime: RuntimeInspection
  private readonly context: Pick<Context, 'nextTurn'>

  constructor(requests: AdminRequests, runtime: RuntimeInspection, context: Pick<Context, 'nextTurn'>) {
    this.requests = requests
    this.runtime = runtime
    this.context = context
  }

  byPath(options: ResourceListOptions = {}): ResourceStatus[] {
    checkOptions(options, { prefix: true, after: true, limit: true })
    const { prefix = '', after = '', limit = defaultLimit } = options
    checkInteger('limit', limit, 1, maxLimit)

    this.requests.checkHasState()
    const found = this.runtime.listResources?.({ prefix: String(prefix), after: String(after), limit }) ?? []
    return found.map((resource) => this.requests.withOrigins(resource))
  }

  async bySize(options: LargestResourcesOptions = {}): Promise<ResourceStatus[]> {
    checkOptions(options, { prefix: true, after: true, limit: true })
    const { prefix = '', after, limit = defaultLimit } = options
    checkInteger('limit', limit, 1, maxLimit)

    const cursor = after === undefined ? undefined : { path: after?.path, sizeBytes: after?.sizeBytes ?? 0 }
    if (cursor !== undefined && (typeof cursor.path !== 'string' || !Number.isFinite(cursor.sizeBytes)))
      throw new ConfigurationError('after', after, 'must have the path and sizeBytes of a resource')

    this.requests.checkHasState()
    const accounts = this.runtime.resourceAccounts?.() ?? []
    const largest = await largestAccounts(accounts, { prefix: String(prefix), after: cursor, limit }, this.context)

    return largest.flatMap(({ path, sizeBytes }) => {
      const [status] = this.byPath({ prefix: path, limit: 1 })
      if (status?.path !== path) return []

      // Report the size that it was sorted by, because the next page starts from there.
      const { sizeBytes: _latest, ...rest } = status
      return sizeBytes === 0 ? rest : { ...rest, sizeBytes }
    })
  }

  users(path: string, options: ResourceUserListOptions = {}): ResourceUserStatus[] {
    checkOptions(options, { key: true, offset: true, limit: true })
    const { key, offset = 0, limit = defaultLimit } = options
    if (typeof path !== 'string') throw new ConfigurationError('path', path, 'must be a string')
    if (key !== undefined && typeof key !== 'string') throw new ConfigurationError('key', key, 'must be a string')
    checkInteger('offset', offset, 0, maxUserOffset)
    checkInteger('limit', limit, 1, maxLimit)

    this.requests.checkHasState()
    const users = this.runtime.listUsers?.(path, { key, offset, limit }) ?? []
    return users.map((user) => this.requests.withOrigin(user))
  }
}
