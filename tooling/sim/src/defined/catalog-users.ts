import { type DefinedResource, type DefinedResourceType, defineResource, table } from '@copycat/define-resource'
import { CopycatError } from '@copycat/utils'
import { type Actor, type Calls, deadline } from '../resources/calls.ts'

/** Enough rows for three slices. */
const rows = 2_100

/** A migration that takes this many milliseconds on a calm cluster counts as stuck. */
const maxMigrationMillis = 4_000

type CatalogType = DefinedResourceType<DefinedResource<{ audit(c: never): string }, object, object, object>>

/** The first release stores prices in euros. The second converts them to cents, and then drops every tenth item. */
function defineCatalog(release: 1 | 2): CatalogType {
  const price = release === 1 ? 1 : 100
  const keep = (_price: number, item: string): boolean => release === 1 || !item.endsWith('0')
  const items = Array.from({ length: rows }, (_, item) => String(item)).filter((item) => keep(price, item))

  return defineResource({
    name: 'catalog',
    version: release === 1 ? 1 : 3,
    state: { isFilled: false, prices: table<number>() },
    migrations:
      release === 1 ? {} : { 2: { table: 'prices', row: (euros: number) => 100 * euros }, 3: { table: 'prices', keep } },
    commands: {
      /** Fills the catalog on its first use, and returns what is wrong with it. */
      audit({ state }): string {
        if (!state.isFilled) for (const item of items) state.prices.set(item, price)
        state.isFilled = true

        const wrong = items.find((item) => state.prices.get(item) !== price)
        if (wrong !== undefined) return `the price ${state.prices.get(wrong)} instead of ${price} for item ${wrong}`
        return state.prices.size === items.length ? '' : `${state.prices.size} items instead of ${items.length}`
      },
    },
  })
}

/** The definition of each release. */
export const catalogReleases: Readonly<Record<1 | 2, CatalogType>> = { 1: defineCatalog(1), 2: defineCatalog(2) }

/** Clients that check that a migration by rows converts each row exactly once, and that it finishes. */
export class CatalogUsers {
  private readonly calls: Calls
  private isFilled = false
  /** When the migration was first seen on a calm cluster. */
  private migratingSince: number | undefined

  constructor(calls: Calls) {
    this.calls = calls
  }

  async act(actor: Actor): Promise<void> {
    const { calls } = this
    // Fill the catalog early, while the first release still leads.
    if (this.isFilled && !actor.random.chance(1, 10)) return

    const catalog = await calls.create('/catalog', catalogReleases[1], actor)
    if (catalog === undefined) return

    const startedAt = actor.world.now()
    await calls.attempt('audit of the catalog', actor, async () => {
      try {
        const problem = await catalog.audit(undefined, { timeout: deadline })
        if (problem !== '') calls.ports.fail('defined-single-history', `the catalog has ${problem}`)
        this.isFilled = true
      } catch (error) {
        if (CopycatError.is(error, 'COPYCAT_MIGRATING')) return this.checkProgress(actor, startedAt)

        // All members that could run the migrated catalog may be down or rolled back.
        if (!CopycatError.is(error, 'COPYCAT_UNKNOWN_RESOURCE')) throw error
      }
    })
  }

  private checkProgress({ world }: Actor, startedAt: number): void {
    if (!this.calls.isCalm(startedAt)) return

    this.migratingSince ??= world.now()
    if (startedAt > this.migratingSince + maxMigrationMillis)
      this.calls.ports.fail('operations-succeed', 'the migration of the catalog is stuck')
  }
}
