/**
 * What the search knows of a page. Browsers load the whole index, also on phones. So of the API reference it has only the
 * exported names with their first paragraph; the READMEs of the packages bring the methods and options.
 * @param file path from the root of the repository.
 */
export function searchedText(file: string, markdown: string): string {
  if (!file.startsWith('packages/docs/reference/')) return markdown

  const sections = markdown.replaceAll(/^```.*\n[^]*?^```$/gm, '').split(/^(?=#+ )/m)
  return sections
    .filter((section) => /^(#|###) /.test(section))
    .flatMap((section) => section.split(/\n{2,}/).slice(0, 2))
    .filter((paragraph) => /^(#+ |[\w`])/.test(paragraph))
    .join('\n\n')
}
