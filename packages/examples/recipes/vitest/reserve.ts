// What the test beside it tests: seats that two customers must not both get.
import { type Copycat, DistributedMap } from '@copycat/all'

export async function reserve(copycat: Copycat, seat: string, customer: string): Promise<boolean> {
  const seats = await copycat.create('/seats', DistributedMap<string, string>)
  return seats.setIfAbsent(seat, customer)
}
