import {
  type History,
  HistoryRecorder,
  type PendingOperation,
  type RegisterInput,
  type RegisterOutput,
  type Scalar,
} from '../src/index.ts'

/** A generator of random whole numbers below `limit`, which gives the same numbers for the same seed (xorshift). */
export function numbers(seed: number): (limit: number) => number {
  let state = Math.imul(seed, 0x9e3779b1) | 1
  return (limit) => {
    state ^= state << 13
    state ^= state >>> 17
    state ^= state << 5
    return (state >>> 0) % limit
  }
}

interface Load {
  readonly operations: number
  readonly keys: number
  readonly clients: number
  readonly unknownPercent: number
  readonly seed: number
}

interface Call {
  readonly input: RegisterInput
  readonly key: string
  readonly pending: PendingOperation<RegisterOutput>
  readonly isLost: boolean
  isApplied: boolean
  output: RegisterOutput
}

/**
 * A random history of atomic registers. Each client has one call at a time, which takes effect at a random moment before it
 * returns. All written values are different.
 */
export function simulatedRegisterHistory({
  operations,
  keys,
  clients,
  unknownPercent,
  seed,
}: Load): History<RegisterInput, RegisterOutput> {
  const random = numbers(seed)
  const recorder = new HistoryRecorder<RegisterInput, RegisterOutput>()
  const registers = new Map<string, Scalar>()
  const calls: (Call | undefined)[] = Array.from({ length: clients }, () => undefined)
  const stragglers: Call[] = []

  const apply = (call: Call): void => {
    const before = registers.get(call.key) ?? null
    const { input } = call
    call.isApplied = true
    call.output = input.type === 'read' ? before : input.type === 'compareAndSet' ? before === input.expected : undefined
    if (input.type === 'write' || call.output === true) registers.set(call.key, (input as { value: Scalar }).value)
  }

  const invoke = (client: number): void => {
    const key = `key-${random(keys)}`
    const type = random(10)
    const value = recorder.size

    let input: RegisterInput
    if (type < 5) input = { type: 'read' }
    else if (type < 9) input = { type: 'write', value }
    else input = { type: 'compareAndSet', expected: registers.get(key) ?? null, value }

    const pending = recorder.invoke(client, key, input)
    calls[client] = { input, key, pending, isLost: random(100) < unknownPercent, isApplied: false, output: undefined }
  }

  const advance = (client: number, call: Call): void => {
    if (call.isLost) {
      call.pending.unknown()
      stragglers.push(call)
    } else if (call.isApplied) call.pending.ok(call.output)
    else return apply(call)
    calls[client] = undefined
  }

  while (recorder.size < operations) {
    const client = random(clients)
    const call = calls[client]
    if (call === undefined) invoke(client)
    else advance(client, call)

    // About half of the calls of unknown outcome take effect, at some later time.
    if (random(200) < unknownPercent && stragglers.length > 0) apply(stragglers.splice(random(stragglers.length), 1)[0]!)
  }

  return recorder.history()
}
