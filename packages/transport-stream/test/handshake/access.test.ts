import type { PeerIdentity } from '@copycat/transport'
import { describe, expect, it } from 'vitest'
import { Access, type AccessOptions, isLoopback } from '../../src/handshake/access.ts'
import { mac } from '../node-mac.ts'

const members = { members: ['the secret of members'] }
const clients = { clients: { web: ['the secret of web!'] } }
const member: PeerIdentity = { role: 'member', name: '' }
const assumed: PeerIdentity = { ...member, isAssumed: true }
const nameless: PeerIdentity = { role: 'client', name: '' }
const web: PeerIdentity = { role: 'client', name: 'web.example' }

describe('Access', () => {
  it.each<[string, AccessOptions, PeerIdentity | undefined, PeerIdentity | undefined, PeerIdentity | undefined]>([
    ['without secrets, anybody of this machine is a member', {}, undefined, assumed, undefined],
    ['insecure, anybody is a member', { insecure: true }, undefined, assumed, assumed],
    ['a loopback address proves nothing where members have secrets', { secrets: members }, undefined, undefined, undefined],
    ["insecure does not switch the members' secrets off", { secrets: members, insecure: true }, undefined, undefined, undefined],
    ['nobody is a member without a secret where clients have some', { secrets: clients }, undefined, undefined, undefined],
    [
      'everybody needs a secret where both roles have some',
      { secrets: { ...members, ...clients } },
      undefined,
      undefined,
      undefined,
    ],
    ['insecure does not switch secrets off', { secrets: clients, insecure: true }, undefined, undefined, undefined],
    ['the certificate of a client makes a client', {}, web, web, web],
    ['the certificate of a member makes a member', {}, member, member, member],
    ['the certificate of a member is not enough where members have secrets', { secrets: members }, member, nameless, nameless],
    ['a certificate is not enough where clients have secrets', { secrets: clients }, web, undefined, undefined],
  ])('%s', (_, options, certified, fromHere, fromElsewhere) => {
    const access = new Access(options, mac)

    expect(access.accepting('127.0.0.1', certified).withoutSecret).toEqual(fromHere)
    expect(access.accepting('10.0.0.9', certified).withoutSecret).toEqual(fromElsewhere)
  })

  it('connects as a member with the secret of members, otherwise as its only client', () => {
    expect(new Access({ secrets: { ...clients, ...members } }, mac).dialing?.secrets[0]!.identity).toEqual(member)
    expect(new Access({ secrets: clients }, mac).dialing?.secrets[0]!.identity).toEqual({ role: 'client', name: 'web' })
    expect(new Access({}, mac).dialing).toBeUndefined()

    const several = new Access({ secrets: { clients: { ...clients.clients, ops: ['the secret of ops!'] } } }, mac)
    expect(() => several.dialing).toThrow(expect.objectContaining({ code: 'COPYCAT_CONFIGURATION', option: 'secrets' }))
  })

  it.each<[AccessOptions, string, boolean, boolean]>([
    [{}, '127.0.0.1', false, true],
    [{}, '0.0.0.0', false, false],
    [{}, '::', false, false],
    [{}, '10.0.0.1', true, true],
    [{ insecure: true }, '0.0.0.0', false, true],
    [{ secrets: members }, '0.0.0.0', false, true],
  ])('with %j, listening at %s with certificates %s is allowed: %s', (options, host, usesCertificates, isAllowed) => {
    const check = (): void => new Access(options, mac).checkListening(host, usesCertificates)
    if (isAllowed) check()
    else expect(check).toThrow(/secrets.*requestCert.*insecure/)
  })
})

describe('isLoopback', () => {
  it.each([
    ['127.0.0.1', true],
    ['127.8.9.10', true],
    ['::1', true],
    ['::ffff:127.0.0.1', true],
    ['10.127.0.1', false],
    ['::', false],
    ['0.0.0.0', false],
    ['127.evil.example', false],
    ['', false],
  ])('%s: %s', (host, expected) => expect(isLoopback(host)).toBe(expected))
})
