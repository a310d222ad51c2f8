import type { ViteUserConfig } from 'vitest/config'

type TestOptions = NonNullable<ViteUserConfig['test']>

/** The reporter that writes the results for `.ci/run`, if it asks for them. */
export declare const reporters: ['json', { outputFile: string }][]

/** @param test what differs from the shared settings. */
export declare function vitestConfig(test?: TestOptions): ViteUserConfig
