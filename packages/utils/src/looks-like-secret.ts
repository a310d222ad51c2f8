/**
 * Whether a text that was given as a name may be a key or a secret instead, so that no error should repeat it: PEM data, or a
 * long word without the punctuation of a host name, a file extension or the name of a variable.
 */
export function looksLikeSecret(text: string): boolean {
  if (text.includes('-----BEGIN')) return true

  // Base64 without padding can have a slash near its end, like a path.
  const tail = /[a-z\d+/]{32}$/i.exec(text.trimEnd())?.[0] ?? ''
  if (/[a-z][A-Z\d]/.test(tail) && /[A-Z].*[A-Z].*[A-Z]/.test(tail)) return true

  return !/^[A-Z]+(_[A-Z\d]+)+$/.test(text) && /(^|[/\\])[\w+ -]{16,}\s*$|[\w+/-]{16}={1,2}\s*$/.test(text)
}

/**
 * Returns the name of a file or a variable for an error message, unless it looks like a key or a secret.
 * @experimental
 */
export function unlessSecret(name: string): string {
  return looksLikeSecret(name) ? '(hidden, because it looks like a key or a secret)' : name
}
