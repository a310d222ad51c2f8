/** The version of this package. `pnpm run version` updates it: bundled code cannot read its `package.json`. */
export const copycatVersion = '0.14.0'
