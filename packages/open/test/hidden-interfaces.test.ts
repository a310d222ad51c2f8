import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { beforeEach, describe, expect, it, vi } from 'vitest'
import { type Environment, type GivenSettings, placementOf, readSettings } from '../src/internal.ts'

const shop = { COPYCAT_MEMBERS: 'shop-{0..2}.shop', COPYCAT_SECRET: 'x'.repeat(32), COPYCAT_DATA_DIR: '/nowhere' }

async function place(variables: Environment, options: GivenSettings = {}): Promise<ReturnType<typeof placementOf>> {
  const env = { ...shop, ...variables }
  return placementOf(readSettings(options, env), { env, hostname: 'shop-0' })
}

describe('a member that may not list the network interfaces', () => {
  beforeEach(() => {
    const listing = vi.spyOn(os, 'networkInterfaces').mockImplementation(() => {
      throw new Error('uv_interface_addresses returned Unknown system error 97')
    })
    syncBuiltinESMExports()

    return () => {
      listing.mockRestore()
      syncBuiltinESMExports()
    }
  })

  it('listens on the host in the variable', async () => {
    expect(await place({ COPYCAT_LISTEN: '::' })).toHaveProperty('listen', { host: '::' })
  })

  it('listens on the host in the option', async () => {
    const listen = { host: '0.0.0.0', port: 6001 }

    expect(await place({}, { listen })).toHaveProperty('listen', listen)
  })

  it('listens on its own address if it is listed by IP address', async () => {
    expect(await place({ COPYCAT_MEMBERS: '10.0.0.1', COPYCAT_ID: '1' })).toHaveProperty('listen', {})
  })

  it('says what to set, instead of guessing whether its peers use IPv6', async () => {
    await expect(place({})).rejects.toThrow(/system error 97.*Set COPYCAT_LISTEN to 0\.0\.0\.0, or to :: .*AF_NETLINK/)
  })

  it('names the option if that gives only a port', async () => {
    await expect(place({}, { listen: { port: 6001 } })).rejects.toThrow('Set listen to 0.0.0.0')
  })
})
