import type { ViteUserConfig } from 'vitest/config'

type TestOptions = NonNullable<ViteUserConfig['test']>

/** @param test what differs from the shared settings. */
export declare function vitestConfig(test?: TestOptions): ViteUserConfig
