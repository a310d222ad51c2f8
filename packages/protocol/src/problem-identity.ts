/** The figures of a quota problem: sizes, and the entries that still fit. */
const figures = /\b[\d.]+ (?:[KMGT]i)?B\b|\b[\d,]+(?= more entries)/g

/** Equal for the reports of one problem by several members, although each of them measures its own memory. */
export function identityOfProblem({ code, message }: { readonly code: string; readonly message: string }): string {
  return `${code} ${code === 'COPYCAT_QUOTA' ? message.replace(figures, '#') : message}`
}
