import { describe, expect, it } from 'vitest'
import { placeOn } from './manifest.ts'
import { starts, unitSetting } from './supervisors.ts'

describe.each(starts)('service/%s', (_file, instances) => {
  it('gives each instance its place in the list of members, and lets the others reach it', async () => {
    const members = instances.map(({ host }, at) => ({ id: at + 1, host, port: 5001 }))
    for (const [at, { variables, hostname, port }] of instances.entries()) {
      expect(placeOn(hostname, variables)).toMatchObject({ kind: 'member', memberId: at + 1, members })
      expect(variables).toMatchObject({ LISTEN_HOST: '0.0.0.0', NODE_ENV: 'production' })
      expect(variables['COPYCAT_SECRET']).toContain('openssl')
      expect(port).toBe(Number(variables['PORT'] ?? 8000))
    }
  })

  it('keeps the state of each instance on a volume of its own', () => {
    for (const { variables, volume } of instances)
      expect(`${variables['COPYCAT_DATA_DIR']}/`).toMatch(new RegExp(`^${volume.path}/`))
    expect(new Set(instances.map(({ volume }) => volume.name)).size).toBe(3)
  })

  it('writes backups to another volume', () => {
    for (const { variables, volume, backupPath } of instances) {
      expect(variables['BACKUP_DIR']).toBe(backupPath)
      expect(backupPath).not.toBe(volume.path)
    }
  })

  it('waits well over the 12 seconds that a shutdown may take', () => {
    for (const { graceSeconds } of instances) expect(graceSeconds).toBeGreaterThan(17)
  })
})

describe('the systemd unit', () => {
  it("sends SIGTERM only to Node.js, so that a job's child process can finish", () => {
    expect(unitSetting('KillMode')).toBe('mixed')
  })
})
