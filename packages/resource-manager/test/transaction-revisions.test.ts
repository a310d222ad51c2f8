import { inTransaction, Resource, ResourceClient, type TransactionParts } from '@copycat/core'
import { Command, Query } from '@copycat/protocol'
import { cannotFail, type Executor, StateMachine } from '@copycat/state-machine'
import { OutdatedCodeError } from '@copycat/state-machine/runtime'
import { describe, expect, it } from 'vitest'
import { ResourceManager } from '../src/index.ts'
import { StateMachineClient } from '../src/testing/index.ts'

class Pay extends Command {
  static readonly operation = 'pay'
}

class Refund extends Command {
  static readonly operation = 'refund'
  static readonly since = 2
}

class Total extends Query<number> {
  static readonly operation = 'total'
}

/** The first release has no checks. The second one adds them, and the third one counts in cents, with a new revision. */
type Release = 'plain' | 'checked' | 'cents'

class Till extends Resource {
  static readonly type = 'till'

  static stateMachine(release: Release = 'plain'): StateMachine {
    return new (class TillMachine extends StateMachine {
      readonly state = { total: 0 }

      configure(executor: Executor): void {
        const options = release === 'plain' ? {} : cannotFail
        executor.register(Pay, () => void (this.state.total += 1), options)
        executor.register(Total, () => this.state.total, options)
        if (release === 'cents') executor.register(Refund, () => void (this.state.total -= 1), options)
      }

      override onRevision(): void {
        this.state.total *= 100
      }
    })()
  }

  [inTransaction](parts: TransactionParts): TransactionParts {
    return parts
  }
}

function managerOf(release: Release): ResourceManager {
  class Released extends Till {
    static override stateMachine(): StateMachine {
      return Till.stateMachine(release)
    }
  }

  return new ResourceManager([Released])
}

async function open({ code, active }: { code: Release; active: Release }) {
  const manager = managerOf(code)
  manager.activate(managerOf(active).capabilities)
  const copycat = new ResourceClient(new StateMachineClient(manager))
  const till = await copycat.create('/till', Till)

  /** Runs the commands in one transaction. @returns the total before them. */
  const run = (...commands: Command[]): Promise<number> =>
    copycat.transaction((t) => {
      for (const command of commands) t.on(till).write(command)
      return t.on(till).read(new Total())
    })

  return { manager, till, run }
}

describe('During an update, a transaction', () => {
  it('is refused with the same words by old and new code, until all members have its checks', async () => {
    const members = [await open({ code: 'plain', active: 'plain' }), await open({ code: 'checked', active: 'plain' })]

    const [older, newer] = await Promise.all(members.map(({ run }) => run(new Pay()).catch(String)))

    expect(newer).toContain('cannot be used in a transaction')
    expect(older).toBe(newer)
  })

  it('stops a member that lacks a check which is active', async () => {
    const { run } = await open({ code: 'plain', active: 'checked' })

    await expect(run(new Pay())).rejects.toThrow(OutdatedCodeError)
  })

  it.each(['pay', 'total', 'pay+check', 'total+check'])('is refused by the leader while a member lacks %s', async (name) => {
    const { manager, run } = await open({ code: 'checked', active: 'checked' })

    manager.attach({
      publish: () => undefined,
      unavailableReasons: () => new Map([[`till ${name}`, { message: 'member 3 lacks it' }]]),
    })

    await expect(run(new Pay())).rejects.toMatchObject({ message: 'member 3 lacks it', outcome: 'not-applied' })
  })

  it('is refused as a whole before the revision of a part, and calculates with the migrated state afterwards', async () => {
    const { manager, run } = await open({ code: 'cents', active: 'checked' })
    await run(new Pay())
    await expect(run(new Pay(), new Refund())).rejects.toMatchObject({ code: 'COPYCAT_UNKNOWN_OPERATION' })

    manager.activate(manager.capabilities)
    expect(await run(new Refund())).toBe(100)
    expect(await run()).toBe(99)
  })
})

describe('The name under which members announce a check', () => {
  it('stops no member if a client sends it as a command', async () => {
    const { till } = await open({ code: 'checked', active: 'checked' })
    const call = till['~context'].submitCommand((out) => out.writeString('pay+check'), String)

    await expect(call).rejects.toMatchObject({ code: 'COPYCAT_UNKNOWN_OPERATION' })
  })
})
