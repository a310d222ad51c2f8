import { readFileSync } from 'node:fs'

/** The requests that a callback may see, by the heading under which the manual lists it. */
const allowedUnder: Readonly<Record<string, readonly (string | undefined)[]>> = {
  'In an empty context': [undefined],
  'In the context where they were registered': ['owner'],
  'In the calling context or an empty context': ['owner', undefined],
}

/** The callbacks that the manual lists, each with the requests that it may see. */
export function listedCallbacks(): Map<string, readonly (string | undefined)[]> {
  const page = readFileSync(new URL('contexts.md', import.meta.url), 'utf8')
  const listed = new Map<string, readonly (string | undefined)[]>()
  for (const section of page.split(/^### /m).slice(1)) {
    const allowed = allowedUnder[section.slice(0, section.indexOf('\n'))]!
    for (const [, owner, members] of section.matchAll(/^\| (?:`(\w+)`|Functions .*?) \| (.*) \|$/gm))
      for (const [, member] of members!.matchAll(/`(.*?)`/g))
        listed.set(owner === undefined ? member! : `${owner}.${member}`, allowed)
  }

  return listed
}
