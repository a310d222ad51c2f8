/** An indented doc comment that has its lines to itself. A bundled library's licence comment isn't indented. */
const memberComment = /^ +\/\*\*(?:(?!\*\/).)*\*\/\n/gms

/**
 * Removes the doc comments of class members, which esbuild keeps. Editors read them from the declarations, and they would add
 * almost half a megabyte to an install. It is only for a build without source maps, because it moves lines.
 * @type {NonNullable<import('tsup').Options['plugins']>[number]}
 */
export const withoutDocComments = {
  name: 'without-doc-comments',
  renderChunk: (code) => ({ code: code.replaceAll(memberComment, '') }),
}
