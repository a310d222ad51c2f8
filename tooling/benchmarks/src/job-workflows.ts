// Shows whether a child costs more in a large parent than in a small one, on three members.
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { openCopycatWorkflows } from './load/workflows/copycat-workflows.ts'
import { measureWorkflows } from './load/workflows/workflows.ts'
import { CopycatSystem } from './systems/copycat-system.ts'

await using stack = new AsyncDisposableStack()

const directory = stack.adopt(await mkdtemp(path.join(tmpdir(), 'copycat-workflows-')), (each) => rm(each, { recursive: true }))
const members = stack.adopt(await CopycatSystem.start(path.join(directory, 'copycat')), (each) => each.stop())
const workflows = stack.adopt(await openCopycatWorkflows(await members.address('leader')), (each) => each.close())

// This lets Node.js compile the code.
await measureWorkflows(workflows, { of: 'children', children: 1_000, duration: 5_000 })

// A hundred small parents leave as many finished jobs behind as one large parent, so their costs can be compared.
for (const children of [1_000, 100_000, 1_000, 100_000]) {
  const cpu = await members.cpu()
  const start = performance.now()
  for (let done = 0; done < 100_000; done += children)
    await measureWorkflows(workflows, { of: 'children', children, duration: 0 })

  const rate = Math.round(1e8 / (performance.now() - start))
  const micros = Math.round(10 * ((await members.cpu()) - cpu))
  console.log(`100,000 children in parents of ${children}: ${rate} a second, ${micros} µs of the members' CPU each`)
}
