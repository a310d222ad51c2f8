import { ConfigurationError } from '../errors.ts'
import type { OptionRule, OptionRules } from '../option-checks.ts'

/**
 * The one list of a component's options: each with its rule and its default. Omitting one does not compile.
 * @experimental
 */
export type OptionTable<Options> = {
  readonly [Option in keyof Options]-?: { readonly check?: OptionRule; readonly default?: Options[Option] }
}

/**
 * The rules of a table, for `checkOptions`.
 * @experimental
 */
export function rulesOf<Options>(table: OptionTable<Options>): OptionRules<Options> {
  return Object.fromEntries(rowsOf(table).map(([option, { check }]) => [option, check ?? true])) as OptionRules<Options>
}

/**
 * The defaults of a table.
 * @experimental
 */
export function defaultsOf<Options>(table: OptionTable<Options>): Partial<Options> {
  const rows = rowsOf(table).filter(([, row]) => 'default' in row)
  return Object.fromEntries(rows.map(([option, row]) => [option, row.default])) as Partial<Options>
}

/**
 * The rule that an option is one of these strings.
 * @experimental
 */
export function oneOf(...allowed: readonly string[]): OptionRule {
  return (option, value) => {
    if (allowed.includes(value as string)) return
    throw new ConfigurationError(option, value, `must be ${allowed.map((each) => `'${each}'`).join(' or ')}`)
  }
}

function rowsOf<Options>(table: OptionTable<Options>): [string, { readonly check?: OptionRule; readonly default?: unknown }][] {
  return Object.entries(table)
}
