import { describe, expect, it } from 'vitest'
import { Configurations } from '../../src/configuration/configurations.ts'
import { configurationOf, without } from '../configuration-of.ts'
import { append, commands, Fixture } from '../fixture.ts'

const bootstrap = { index: 0, configuration: configurationOf([1, 2, 3]) }
const on = { index: 4, configuration: configurationOf([1, 2, 3], [], true) }
const off = { index: 7, configuration: configurationOf([1, 2, 3]) }

describe('Configurations', () => {
  it('uses the newest configuration when it is appended, and the previous one when it is truncated', () => {
    const configurations = new Configurations([bootstrap])

    configurations.append(on)

    expect(configurations.newest).toBe(on)
    expect(configurations.committed).toBe(bootstrap)
    expect(configurations.truncateFrom(5)).toBe(false)
    expect(configurations.truncateFrom(4)).toBe(true)
    expect(configurations.newest).toBe(bootstrap)
  })

  it('keeps the committed configuration and discards older ones', () => {
    const configurations = new Configurations([bootstrap, on, off])

    configurations.commitThrough(6)

    expect(configurations.committed).toBe(on)
    expect(configurations.truncateFrom(7)).toBe(true)
    expect(configurations.newest).toBe(on)
  })

  it('assumes leases from when they are enabled in the log until disabling them is committed', () => {
    const configurations = new Configurations([bootstrap])
    const seen: boolean[] = [configurations.mayLeasesBeOn]

    configurations.append(on)
    seen.push(configurations.mayLeasesBeOn)
    configurations.append(off)

    seen.push(configurations.mayLeasesBeOn)
    configurations.commitThrough(6)
    seen.push(configurations.mayLeasesBeOn)
    configurations.commitThrough(7)
    seen.push(configurations.mayLeasesBeOn)

    expect(seen).toEqual([false, true, true, true, false])
  })

  it('replaces all configurations with that of a snapshot, and keeps the known incarnations', () => {
    const configurations = new Configurations([bootstrap, on, off])

    configurations.reset({ index: 9, configuration: without(3, on.configuration) })

    expect(configurations.committed).toEqual({ index: 9, configuration: on.configuration })
    expect(configurations.newest).toBe(configurations.committed)
    expect(configurations.mayLeasesBeOn).toBe(true)
  })

  it.each([
    ['none', []],
    ['one twice', [bootstrap, bootstrap]],
    ['a later one first', [on, bootstrap]],
  ])('refuses %s', (_, entries) => {
    expect(() => new Configurations(entries)).toThrow('configuration')
  })
})

describe('the configuration of a server', () => {
  const switchOn = { kind: 'configuration', firstIndex: 2, count: 1, term: 1, configuration: on.configuration } as const

  it('is that of the last AppendEntries that brought one, committed or not (M2)', () => {
    const fixture = new Fixture()

    fixture.receive(2, append(1, 0, 0, [], { blocks: [commands(1, 1, 1), switchOn, commands(3, 4, 1)] }))

    expect(fixture.core.configuration).toBe(on.configuration)
    expect(fixture.core.leaseReadsEnabled).toBe(false)
  })

  it('goes back when its entry is overwritten (M3)', () => {
    const fixture = new Fixture()

    fixture.receive(2, append(1, 0, 0, [], { blocks: [commands(1, 1, 1), switchOn] }))
    fixture.receive(3, append(2, 1, 1, [2]))

    expect(fixture.core.configuration.settings.leases).toBe(false)
  })

  it('is the one by which it counts votes, also when the last one was overwritten (M3)', () => {
    const fixture = new Fixture()
    const alone = { kind: 'configuration', firstIndex: 1, count: 1, term: 1, configuration: configurationOf([1]) } as const

    fixture.receive(2, append(1, 0, 0, [], { blocks: [alone] }))
    fixture.receive(3, append(2, 0, 0, [2]))
    fixture.tick()

    expect(fixture.core.role).toBe('preCandidate')
  })

  it('is the last one of the log after a restart (M13)', () => {
    const fixture = new Fixture({ terms: [1, 1, 1, 1], configurations: [bootstrap, on] })
    expect(fixture.core.configuration).toBe(on.configuration)

    fixture.receive(3, append(2, 3, 1, [2]))
    expect(fixture.core.configuration).toBe(bootstrap.configuration)
  })

  it('comes from the log, or else from the bootstrap', () => {
    expect(() => new Fixture({ configurations: [bootstrap, on] })).toThrow('the others stand in the log')
  })
})
