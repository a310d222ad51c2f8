import { Resource } from '@copycat/core'
import { Command } from '@copycat/protocol'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { MemoryFileSystem, Storage } from '@copycat/storage'

/** Makes the state machine read the clock, which is forbidden. */
class ReadClock extends Command<number> {
  static readonly operation = 'read-clock'
}

/** Ends the thread in which the state machine runs. */
class Exit extends Command<void> {
  static readonly operation = 'exit'
}

/** Blocks the thread in which the state machine runs. */
class Block extends Command<void> {
  static readonly operation = 'block'
}

class MisbehavingMachine extends StateMachine {
  readonly state = null

  configure(executor: Executor): void {
    executor.register(ReadClock, () => Date.now())
    executor.register(Exit, () => process.exit(7))
    executor.register(Block, () => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_500))
  }
}

/** A storage whose disk fails after a while. */
export function shortLivedStorage(): Storage {
  let syncs = 0
  return new Storage({
    directory: 'data',
    fileSystem: new MemoryFileSystem({
      before: (operation, path) => {
        if (operation === 'sync' && path.includes('/log/') && ++syncs > 30) throw new Error('EIO')
      },
    }),
  })
}

/** A resource whose state machine does forbidden things. */
export class Misbehaving extends Resource {
  static readonly type = 'misbehaving'

  static stateMachine(): StateMachine {
    return new MisbehavingMachine()
  }

  readClock(): Promise<number> {
    return this.submit(new ReadClock())
  }

  exit(): Promise<void> {
    return this.submit(new Exit())
  }

  /** Blocks the thread for two and a half seconds. */
  block(): Promise<void> {
    return this.submit(new Block())
  }
}
