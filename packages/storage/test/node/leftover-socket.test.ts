import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { createLinkedModule } from '@copycat-tooling/vitest-config/linked-module'
import { temporaryFiles } from '@copycat-tooling/vitest-config/temporary-files'
import { describe, expect, it, onTestFinished } from 'vitest'
import { LivenessSocket, removeSocket } from '../../src/node/liveness-socket.ts'

const newPath = temporaryFiles()

describe("removing a dead owner's socket", { tags: 'posix' }, () => {
  it("does not break the application's imports", async () => {
    const folder = newPath()
    mkdirSync(folder)
    const socket = await LivenessSocket.listen(join(folder, 'lock'))
    onTestFinished(() => socket.close())
    const resolvesLinks = createLinkedModule(newPath())

    removeSocket(join(folder, 'lock'), socket.name)

    expect(resolvesLinks()).toBe(true)
    expect(readdirSync(folder)).toEqual([])
  })

  it('succeeds if another process was quicker', () => {
    expect(() => removeSocket(newPath(), '0123456789abcdef')).not.toThrow()
  })
})
