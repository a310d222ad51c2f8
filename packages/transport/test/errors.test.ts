import { CopycatError } from '@copycat/utils'
import { describe, expect, it } from 'vitest'
import { TransportError } from '../src/index.ts'

describe('TransportError', () => {
  it('is recognised by its brand and carries code, outcome and cause', () => {
    const cause = new Error('reset')
    const error = new TransportError('COPYCAT_TRANSPORT_CONNECTION_CLOSED', 'closed', { cause })

    expect(CopycatError.is(error, 'COPYCAT_TRANSPORT_CONNECTION_CLOSED')).toBe(true)
    expect(error).toMatchObject({ name: 'TransportError', outcome: 'unknown', cause })
  })

  it('is not-applied if it can only happen before anything is sent', () => {
    expect(new TransportError('COPYCAT_TRANSPORT_CONNECT_FAILED', 'refused').outcome).toBe('not-applied')
    expect(new TransportError('COPYCAT_TRANSPORT_REQUEST_TIMEOUT', 'late').outcome).toBe('unknown')
  })
})
