/** An entry point of a package: its path in `exports`, its source file, and the name of its files in `dist`. */
export interface EntryPoint {
  readonly subpath: string
  readonly source: string
  readonly output: string
}

/** What a package.json says about the entry points of its package. */
export interface EntryPointFields {
  readonly main: string
  readonly types: string
  readonly exports: Readonly<Record<string, unknown>>
}

/** The entry points that are built. */
export declare function entryPoints(exports: Readonly<Record<string, unknown>>): EntryPoint[]
/** All fields, derived from the source files that `exports` names. */
export declare function entryPointFields(exports: Readonly<Record<string, unknown>>): EntryPointFields
/** The conditions of `exports` that lead to the built files of an entry point. */
export declare function builtConditions(entry: Pick<EntryPoint, 'output'>): object
