import { defineResource, DistributedJobQueue, openCopycat } from '@copycat/all'

const Visits = defineResource({
  name: 'visits',
  state: { count: 0 },
  commands: { add: (c) => (c.state.count += 1) },
})

async function open() {
  // Next.js loads this module once for each bundle, and again after each edit. Every call returns the same Copycat.
  const copycat = await openCopycat({ resources: [Visits] })
  const visits = await copycat.create('/visits', Visits)
  const mails = await copycat.create('/mails', DistributedJobQueue)
  return { copycat, visits, mails }
}

let opening

/** What all instances share. It is a function, because `next build` loads this module too, and must not open a cluster. */
export function shop() {
  opening ??= open().catch((error) => {
    opening = undefined
    throw error
  })
  return opening
}
