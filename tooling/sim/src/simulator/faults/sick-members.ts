import { dataDirectory, type SimServer } from '../cluster/sim-server.ts'
import { type ApplianceWorld, expectProgress } from './appliance.ts'

/** The chance of a disk fault that always happens. */
const always = 1_000_000

/** The leader, or every member, runs out of descriptors for a while. None may stop, and writes must go on afterwards. */
export async function runOutOfDescriptors(world: ApplianceWorld): Promise<void> {
  const { servers, random } = world
  const victims = random.chance(2, 3) ? servers : servers.filter(isLeading)
  const before = servers.map(({ server }) => server)

  for (const { disk } of victims) disk.change({ isOutOfDescriptors: true })
  const millis = random.between(2_000, 14_000)
  await world.pass(millis)

  for (const { disk } of victims) disk.change({ isOutOfDescriptors: false })
  await world.pass(20_000 - millis)

  const stopped = servers.find(({ server }, at) => server !== before[at])
  if (stopped !== undefined) world.fail('descriptor-shortage', `member ${stopped.id} stopped because it ran out of descriptors`)
  await expectProgress(world, 'descriptor-shortage', 'after a shortage of descriptors')
}

/**
 * A follower returns, and the reads of the leader fail or hang. The follower must catch up. If no other member can read either,
 * clients must still be served, and the leadership must not be passed around.
 */
export async function breakReads(world: ApplianceWorld): Promise<void> {
  const { servers, supervisor, random } = world
  const away = random.pick(servers.filter((server) => !isLeading(server)))
  supervisor.holdDown(away)
  await world.pass(8_000)

  const isEverywhere = random.chance(1, 3)
  const isHanging = !isEverywhere && random.chance(1, 2)
  const victims = servers.filter((server) => (isEverywhere ? server !== away : isLeading(server)))
  for (const { disk } of victims) {
    if (isHanging) for (const folder of ['log', 'snapshots']) disk.holdReads(`${dataDirectory}/${folder}`)
    else disk.change({ readError: always })
  }

  const committed = Math.max(...servers.map(({ server }) => server?.status.commitIndex ?? 0))
  supervisor.release()
  supervisor.start(away, 0)
  await world.pass(20_000)

  if (!isEverywhere && (away.server?.status.lastApplied ?? 0) < committed)
    world.fail('unreadable-log-progress', `member ${away.id} has not caught up, although only the leader could not read`)
  await expectProgress(world, 'unreadable-log-progress', `while ${victims.length} members cannot read`)

  for (const { disk } of victims) {
    disk.change({ readError: 0 })
    disk.releaseReads()
  }
}

function isLeading({ server }: SimServer): boolean {
  return server?.state === 'leader'
}
