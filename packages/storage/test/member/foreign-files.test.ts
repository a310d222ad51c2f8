import { MemoryFileSystem } from '@copycat/storage'
import { describe, expect, it } from 'vitest'
import { openMember } from '../recorded-member.ts'

async function diskWith(name: string, text: string) {
  const disk = new MemoryFileSystem()
  const file = await disk.open(`data/${name}`, { create: true })
  file.write(new TextEncoder().encode(text), 0)
  await file.close()
  return disk
}

describe('a first start', () => {
  it.each(['meta', 'acknowledged', 'identity.tmp', 'identity.next'])("is refused beside somebody else's `%s`", async (name) => {
    const disk = await diskWith(name, 'my own notes')

    await expect(openMember(disk)).rejects.toThrow(`did not write and would overwrite: ${name}`)
    expect(new TextDecoder().decode(disk.contentOf(`data/${name}`))).toBe('my own notes')
  })

  it.each(['meta', 'acknowledged', 'identity.tmp'])('succeeds if a crash has left `%s` empty', async (name) => {
    const { member, log } = await openMember(await diskWith(name, ''))
    await member.close()

    expect(log.lastIndex).toBe(0)
  })
})
