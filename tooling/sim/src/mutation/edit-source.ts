import path from 'node:path'
import type { Edit } from '../../mutants/mutant.ts'

const packages = path.resolve(import.meta.dirname, '../../../../packages')

/** Absolute path of the file that an edit changes. */
export function pathOf({ file }: Edit): string {
  return path.join(packages, file)
}

/**
 * The text of a source file after its edits, which are made one after the other.
 * @throws {Error} when the text of an edit does not occur exactly once; the message says how to repair the edit.
 */
export function editSource(text: string, edits: readonly Edit[]): string {
  return edits.reduce(edited, text)
}

function edited(text: string, { file, replace, by }: Edit): string {
  const [place, ...others] = text.matchAll(patternOf(replace))
  if (place === undefined)
    throw new Error(
      `packages/${file} has no text '${replace}' any more. Give the edit the present text of the place where the same bug can be`
        + ' put back; if the bug cannot exist any more, delete its mutant.',
    )

  if (others.length > 0)
    throw new Error(`packages/${file} has the text '${replace}' ${others.length + 1} times. Add text around it to the edit.`)

  return text.slice(0, place.index) + by + text.slice(place.index + place[0].length)
}

/** Finds a text however it is wrapped. */
function patternOf(text: string): RegExp {
  const words = text.trim().split(/\s+/)
  return new RegExp(words.map((word) => word.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('\\s+'), 'g')
}
