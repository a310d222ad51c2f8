import assert from 'node:assert/strict'
import { StateMachineTester } from '@copycat/testing'
import { Reserve, Seats, Taken } from './seats.ts'

const tester = new StateMachineTester(new Seats())
const ada = tester.register()
const bob = tester.register()

// A reservation expires after 10 seconds, and its holder is notified.
assert.equal(ada.submit(new Reserve('7B')), true)
tester.advance(9_999)
assert.equal(bob.submit(new Reserve('7B')), false)
tester.advance(1)
assert.deepEqual(ada.events, [{ released: '7B' }])
assert.equal(bob.submit(new Reserve('7B')), true)

// When a session expires, its seats are released.
tester.expire(bob)
assert.deepEqual(ada.submit(new Taken()), [])
