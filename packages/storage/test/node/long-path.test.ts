import { mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { knock, LivenessSocket } from '../../src/node/liveness-socket.ts'
import { lockFile } from '../../src/node/lock-file.ts'

const socketNameBytes = '/lock.0123456789abcdef'.length

/** A folder in which the socket's path has `bytes` bytes. The folder's name begins with `prefix`, and it has no siblings. */
function folderForSocket(bytes: number, prefix = ''): string {
  // The temporary folder of macOS would be too long already.
  const parent = mkdtempSync('/tmp/copycat-')
  onTestFinished(() => rmSync(parent, { recursive: true }))

  const start = `${parent}/${prefix}`
  const folder = start + 'p'.repeat(bytes - socketNameBytes - Buffer.byteLength(start))
  mkdirSync(folder)

  return folder
}

describe('on macOS', { tags: 'posix' }, () => {
  beforeEach(() => {
    const platform = vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin')
    return () => platform.mockRestore()
  })

  it.each([
    { bytes: 103, prefix: '', sockets: 1 },
    { bytes: 104, prefix: '', sockets: 0 },
    { bytes: 104, prefix: 'Bücher', sockets: 0 },
    // On Linux, cutting off these paths gives the name of the lock file itself, and a name outside of the folder.
    { bytes: 125, prefix: '', sockets: 0 },
    { bytes: 160, prefix: '', sockets: 0 },
  ])('a lock works with $sockets sockets if their path would have $bytes bytes ($prefix)', async ({ bytes, prefix, sockets }) => {
    const folder = folderForSocket(bytes, prefix)
    const path = join(folder, 'lock')

    const lock = await lockFile(path)
    onTestFinished(() => lock.release())

    expect(readdirSync(dirname(folder))).toEqual([basename(folder)])
    expect(readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isSocket())).toHaveLength(sockets)
    await expect(lockFile(path)).rejects.toMatchObject({ code: 'COPYCAT_STORAGE_LOCKED' })
  })

  it('a socket is not reported as missing because the path to it is too long for us', async () => {
    const folder = folderForSocket(160)
    const shortcut = join(dirname(folder), 'link')
    symlinkSync(folder, shortcut)

    const socket = await LivenessSocket.listen(join(shortcut, 'lock'))
    onTestFinished(() => socket.close())

    expect(await knock(join(shortcut, 'lock'), socket.name)).toBe('connected')
    expect(await knock(join(folder, 'lock'), socket.name)).toBe('too-long')
  })
})
