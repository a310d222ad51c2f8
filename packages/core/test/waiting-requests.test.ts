import { describe, expect, it } from 'vitest'
import { deletion } from '../src/events/deletion.ts'
import { EventType } from '../src/events/event-type.ts'
import { WaitingRequests } from '../src/events/waiting-requests.ts'

describe('WaitingRequests', () => {
  it('pass an answer to its request, a deletion to all requests, and ignore other events', () => {
    const judged = new EventType<{ readonly request: number }>('judged')
    const changed = new EventType<unknown>('changed')
    const requests = new WaitingRequests()
    const reported: string[] = []

    for (const request of [1, 2, 3]) requests.add(request, (event) => reported.push(`${request}: ${JSON.stringify(event)}`))
    for (const event of [
      judged.of({ request: 2 }),
      judged.of({ request: 4 }),
      changed.of(2),
      changed.of(null),
      changed.of({ request: '2' }),
      'no event',
      undefined,
    ]) {
      requests.dispatch(event)
    }

    requests.remove(1)
    requests.dispatch(deletion.of(null))

    expect(reported).toEqual(['2: ["judged",{"request":2}]', '2: ["\\u0000deletion",null]', '3: ["\\u0000deletion",null]'])
    expect(requests.size).toBe(2)
  })
})
