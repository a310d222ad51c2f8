// @module-tag heavy
import { Command, type OperationCodec, Query } from '@copycat/protocol'
import { Serializer } from '@copycat/serializer'
import { type Executor, StateMachine } from '@copycat/state-machine'
import { describe, expect, it } from 'vitest'
import { runCase, stateMachineCases } from '../../src/conformance/cases.ts'

class Write extends Command {
  static readonly operation = 'write'
  readonly text: string = 'text'
}

class Archive extends Command {
  static readonly operation = 'archive'
}

class Search extends Query<Uint8Array> {
  static readonly operation = 'search'
  static readonly codec: OperationCodec<Search, Uint8Array> = {
    write: ({ words }, out) => void out.writeBytes(Uint8Array.from(words)),
    read: (bytes, start, end) => Object.assign(new Search(), { words: [...bytes.subarray(start, end)] }),
    encodeResult: (found) => found,
    decodeResult: (bytes) => bytes!,
  }
  readonly words: readonly number[] = [1]
}

type Mistake = 'copy' | 'scan' | 'result' | 'event'

/** Holds one text. */
class Note extends StateMachine {
  private readonly state = { text: '', archive: [] as string[] }
  private readonly mistake: Mistake | undefined

  constructor(mistake?: Mistake) {
    super()
    this.mistake = mistake
  }

  configure(executor: Executor): void {
    const { state, mistake } = this
    executor.register(Write, ({ operation }) => void (state.text = operation.text))
    executor.register(Archive, ({ session }) => {
      state.archive.push(mistake === 'copy' ? state.text : state.text.slice(0, 100))
      session.publish(state.text.repeat(mistake === 'event' ? 60 : 1))
    })
    executor.register(Search, ({ operation: { words } }) => {
      if (mistake === 'result') return new Uint8Array(words.length * state.text.length)
      return Uint8Array.from(mistake === 'scan' ? words : new Set(words), (word) => Number(state.text.includes(String(word))))
    })
  }
}

function check(mistake?: Mistake): void {
  runCase(
    stateMachineCases.find(({ name }) => name.includes('amplify'))!,
    {
      create: () => new Note(mistake),
      operation: (random) => random.pick([new Write(), new Archive(), new Search()]),
      probes: [],
      serializer: new Serializer(),
      logs: 1,
      entries: 100,
      seed: 1,
    },
  )
}

describe('the case of short operations on large values', () => {
  it('passes if an operation reads a large value only once, and stores no copy of it', () => expect(check).not.toThrow())

  it.each([
    ['copy', /'archive' of \d+ bytes grew the state by \d+ bytes/],
    ['scan', /'search' of \d+ bytes processed \d+ characters/],
    ['result', /'search' of \d+ bytes built a result of \d+ bytes/],
    ['event', /'archive' of \d+ bytes published an event of \d+ bytes/],
  ] as const)('fails for an oversized %s', (mistake, message) => expect(() => check(mistake)).toThrow(message))
})
