import assert from 'node:assert/strict'
import { Listeners, type Logger, silentLogger } from '@copycat/utils'

const errors: unknown[] = []

const logger: Logger = {
  ...silentLogger,
  error: (_message, error) => errors.push(error),
}

const temperatures = new Listeners<number>(logger)

const heard: number[] = []
temperatures.add(() => {
  throw new Error('the first listener fails')
})
const listener = temperatures.add((celsius) => heard.push(celsius))

temperatures.notify(21)
listener.close()
temperatures.notify(22)

assert.deepEqual(heard, [21])
assert.equal(errors.length, 2)
