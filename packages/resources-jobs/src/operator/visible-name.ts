/** Characters that have no shape, some of which reverse the text that follows. */
const invisible = /[\p{Cc}\p{Bidi_Control}\u2028\u2029\u00ad\u200b\u2060\ufeff]/gu

/** Shows what would make two names look alike: outer spaces, and invisible characters. */
export function visibleName(name: string): string {
  const start = name.length - name.trimStart().length
  const end = Math.max(start, name.trimEnd().length)

  const middle = name.slice(start, end).replace(invisible, reveal)
  return name.slice(0, start).replace(/\s/g, reveal) + middle + name.slice(end).replace(/\s/g, reveal)
}

function reveal(character: string): string {
  return character === ' ' ? '␣' : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
}
