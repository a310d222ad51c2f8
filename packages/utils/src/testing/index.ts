/**
 * What tests and simulations use in place of the clock and the randomness of the machine.
 *
 * @packageDocumentation
 */
export { SeededRandom } from './seeded-random.ts'
export { VirtualClock } from './virtual-clock.ts'
export { VirtualContext } from './virtual-context.ts'
