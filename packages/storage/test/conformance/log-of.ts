import type { Storage } from '@copycat/storage'
import type { Log } from '../../src/log/log.ts'
import type { MemberStorage } from '../../src/member/member-storage.ts'
import { silentLogger, SystemContext } from '@copycat/utils'
import type { LogSetup } from './log-setup.ts'

/** What the suite needs to test the log of a member in this storage. */
export function logOf(storage: Storage): LogSetup {
  let member: MemberStorage | undefined
  return {
    open: async (): Promise<Log> => {
      // After a power cut, the files of the earlier process cannot be closed.
      await member?.close().catch(() => undefined)
      member = await storage.open({ memberId: 1, context: new SystemContext(), logger: silentLogger })
      const { incarnation } = member.identity
      await member.storeBootstrap({ clusterId: '0123456789abcdef0123456789abcdef', members: [{ id: 1, incarnation }] })
      return member.openLog()
    },
    snapshot: async (position) => {
      const writer = await member!.snapshots.create(position)
      writer.append(new Uint8Array(100))
      await writer.publish()
    },
    dispose: async () => {
      await member?.close().catch(() => undefined)
    },
  }
}
