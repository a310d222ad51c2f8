import { randomBytes } from 'node:crypto'
import { closeSync, openSync, unlinkSync } from 'node:fs'
import { connect, createServer, type Server } from 'node:net'
import { basename, dirname } from 'node:path'
import { codeOf, isOutOfSpace } from '../errors.ts'

/** The longest address of a Unix socket on macOS. */
const maxAddressBytes = 103

/**
 * A socket beside a lock file. It accepts connections as long as the owner of the lock lives. The operating system ensures that,
 * also when the process is killed, its thread ends or its event loop is blocked. Unlike a process id, a socket works across
 * containers that share the directory, as long as they share the kernel and the mounted device too.
 */
export class LivenessSocket {
  /** Identifies the socket for {@link knock}. */
  readonly name: string
  private readonly server: Server | undefined
  private readonly place: Place | undefined

  private constructor(name: string, server?: Server, place?: Place) {
    this.name = name
    this.server = server
    this.place = place
  }

  /** @throws (rejects) with `ENOSPC` or `EDQUOT` when the disk has no space for the socket. */
  static async listen(path: string): Promise<LivenessSocket> {
    const name = randomBytes(8).toString('hex')
    const place = openPlace(path, name)
    if (place === undefined) return new LivenessSocket(name)

    const server = createServer((connection) => connection.destroy())
    server.unref()

    const problem = await new Promise<Error | undefined>((resolve) => {
      // Keep this error listener attached, so that a later error, such as a lack of file descriptors, does not crash the process.
      server.on('error', resolve)
      // `exclusive`: otherwise the primary process of a Node.js cluster would own the socket, and it may outlive this one.
      server.listen({ path: place.address, exclusive: true }, () => resolve(undefined))
    })
    if (problem === undefined) return new LivenessSocket(name, server, place)

    place.leave()
    if (isOutOfSpace(problem)) throw problem
    return new LivenessSocket(name)
  }

  /** False if the file system does not support sockets, or if the path is too long for one. */
  get isListening(): boolean {
    return this.server?.listening === true
  }

  async close(): Promise<void> {
    if (!this.isListening) return

    await new Promise((resolve) => this.server!.close(resolve))
    this.place!.leave()
  }
}

/**
 * The result of connecting to a socket. It is `unclear` after any other error, such as a full queue on Linux. `too-long` says
 * nothing about the owner, which may have reached the same folder by a shorter path than ours.
 */
export type SocketAnswer = 'connected' | 'refused' | 'missing' | 'unclear' | 'too-long'

/** Connects to the socket `name` of the lock file at `path`, and hangs up. */
export async function knock(path: string, name: string): Promise<SocketAnswer> {
  const place = openPlace(path, name)
  if (place === undefined) return 'too-long'

  try {
    const code = await new Promise<string | undefined>((resolve) => {
      const connection = connect(place.address, () => {
        connection.destroy()
        resolve(undefined)
      })
      connection.once('error', (error: NodeJS.ErrnoException) => resolve(error.code))
    })

    if (code === undefined) return 'connected'
    if (code === 'ECONNREFUSED') return 'refused'
    if (code === 'ENOENT') return 'missing'
    return 'unclear'
  } finally {
    place.leave()
  }
}

/** Removes the socket of a dead owner. */
export function removeSocket(path: string, name: string): void {
  if (process.platform === 'win32') return

  try {
    // `rmSync` would stat the socket, after which some versions of Node.js stop resolving links in the paths of modules.
    unlinkSync(`${path}.${name}`)
  } catch (error) {
    if (codeOf(error) !== 'ENOENT') throw error
  }
}

/** The address of a socket. `leave` closes the file descriptor that the address may use. */
interface Place {
  readonly address: string
  readonly leave: () => void
}

/**
 * On Linux, the path is shortened via a file descriptor of its folder.
 * @returns undefined if the path is too long for a socket.
 */
function openPlace(path: string, name: string): Place | undefined {
  const nothing = (): void => {}
  if (process.platform === 'win32') return { address: `\\\\.\\pipe\\copycat-${name}`, leave: nothing }

  if (process.platform !== 'linux') {
    const address = `${path}.${name}`
    return Buffer.byteLength(address) > maxAddressBytes ? undefined : { address, leave: nothing }
  }

  const descriptor = openSync(dirname(path), 'r')
  return { address: `/proc/self/fd/${descriptor}/${basename(path)}.${name}`, leave: () => closeSync(descriptor) }
}
