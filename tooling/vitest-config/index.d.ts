import type { ViteUserConfig } from 'vitest/config'

type TestOptions = NonNullable<ViteUserConfig['test']>

/** The files that `--mode fast` and `--mode slow` leave out. */
export declare const leftOut: { readonly fast: string[]; readonly slow: string[] }

/** The tags that tests may have, and whether they are skipped in this mode and on this platform. */
export declare function tagsOf(mode: string): NonNullable<TestOptions['tags']>

/** @param test what differs from the shared settings. */
export declare function vitestConfig(test?: TestOptions): ViteUserConfig
