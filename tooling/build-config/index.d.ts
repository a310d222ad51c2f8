import type { Options } from 'tsup'

/** What a package needs besides the shared settings. */
export interface PackageBuild {
  /** Source files that `exports` does not name, such as a command, by the name of their output. */
  readonly entry?: Readonly<Record<string, string>>
}

/** Build settings of the package in the current folder. */
export declare function tsupConfig(build?: PackageBuild): Options[]
