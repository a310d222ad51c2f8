import { describe, expect, it } from 'vitest'
import { Bootstrapper } from '../src/peers/handshake.ts'

function permittedFirstOfThree(): Bootstrapper {
  const options = { members: [{ id: 1 }, { id: 2 }, { id: 3 }], context: { wall: () => 0 } }
  const bootstrapper = new Bootstrapper({ memberId: 1, incarnation: 'one' } as never, options as never)
  bootstrapper.permit('init')
  return bootstrapper
}

const beforeInit = (memberId: number, incarnation: string) => ({ memberId, incarnation, wall: 0, initialMembers: [] }) as never
const afterInit = (memberId: number, incarnation: string) =>
  ({ memberId, incarnation, wall: 0, initialMembers: [1, 2, 3] }) as never

describe('A member that `copycat init` has reached', () => {
  it('waits for a member that it has not reached', () => {
    const bootstrapper = permittedFirstOfThree()

    bootstrapper.recordHello(beforeInit(3, 'three'))

    expect(bootstrapper.recordHello(afterInit(2, 'two'))).toBeUndefined()
  })

  it("creates the cluster although a member's earlier hello arrives after its later one", () => {
    const bootstrapper = permittedFirstOfThree()

    bootstrapper.recordHello(afterInit(3, 'three'))
    bootstrapper.recordHello(beforeInit(3, 'three'))

    expect(bootstrapper.recordHello(afterInit(2, 'two'))?.members).toHaveLength(3)
  })

  it('waits again for a member whose directory was replaced', () => {
    const bootstrapper = permittedFirstOfThree()

    bootstrapper.recordHello(afterInit(3, 'three'))
    bootstrapper.recordHello(beforeInit(3, 'wiped'))

    expect(bootstrapper.recordHello(afterInit(2, 'two'))).toBeUndefined()
  })
})
