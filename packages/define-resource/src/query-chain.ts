import type { TransactionParts } from '@copycat/core'
import { commandsUnknown, type EarlierCommand } from '@copycat/defined-state'
import { ApplicationError } from '@copycat/protocol'
import type { DefinedQuery, EarlierCommands } from './operations.ts'
import { measure } from './plain-value.ts'

/** Commands are sent again with each query until they have this many bytes. So members keep nothing for most transactions. */
const maxRepeatedBytes = 2_048

/** The bytes of an earlier command, besides its name and input. */
const commandBytes = 8

/** Builds a query that follows these commands. */
export type QueryBuilder = (earlier?: EarlierCommands) => DefinedQuery

/**
 * Asks the queries of one run of a transaction for one resource. Each must see all commands before it, but sending those every
 * time would take quadratic bytes. So a query leaves out the commands that earlier queries have carried. At the commit, they are
 * among the earlier conditions. Until then, the member that answers keeps them, or else asks for them again.
 */
export class QueryChain {
  private readonly parts: TransactionParts
  private readonly run: number
  /** How many commands later queries can leave out. */
  private carried = 0
  /** Settles when the query that has carried the last of them is a condition of the transaction. */
  private carrier: Promise<unknown> | undefined

  /** @param run a number that no other chain of this client has. */
  constructor(parts: TransactionParts, run: number) {
    this.parts = parts
    this.run = run
  }

  /** @param commands all that the transaction has written for the resource so far. */
  read(build: QueryBuilder, commands: readonly EarlierCommand[]): Promise<unknown> {
    const { parts, run } = this
    // A query that is repeated after a migration may have fewer commands than the queries since its first try.
    const skipped = Math.min(this.carried, commands.length)
    const after = commands.slice(skipped)
    const isCarrier = bytesOf(after) > maxRepeatedBytes
    if (skipped === 0 && !isCarrier) return parts.read(build({ after }))

    const answer = parts['~readChained']!(build({ after, skipped }), {
      previous: this.carrier,
      request: build({ after, skipped, run }),
      fallback: (answered) => (answered === commandsUnknown ? build({ after: commands, run }) : undefined),
    })

    if (isCarrier) {
      this.carried = commands.length
      // A query whose handler has failed is a condition too.
      this.carrier = answer.catch((error: unknown) => {
        if (!(error instanceof ApplicationError)) throw error
      })
      this.carrier.catch(() => undefined)
    }
    return answer
  }
}

function bytesOf(commands: readonly EarlierCommand[]): number {
  return commands.reduce((sum, [name, input]) => sum + commandBytes + name.length + measure(input, Infinity), 0)
}
