import { generateKeyPairSync, randomBytes, sign, X509Certificate } from 'node:crypto'
import type { KeyObject } from 'node:crypto'
import { AsnConvert, OctetString } from '@peculiar/asn1-schema'
import * as x509 from '@peculiar/asn1-x509'

/** A certificate with its private key, both as PEM. */
export interface TestCertificate {
  readonly key: string
  readonly cert: string
}

interface Contents {
  readonly issuer: string
  readonly subject: string
  readonly publicKey: KeyObject
  readonly issuerKey: KeyObject
  readonly extension: x509.Extension
  readonly notAfter: Date
}

const hour = 3_600_000
const ecdsaWithSha256 = new x509.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' })
const commonName = '2.5.4.3'

/** Signs certificates of servers at 127.0.0.1 and of their clients, valid for a day. */
export class TestAuthority {
  /** The authority's own certificate, as PEM: what the others trust. */
  readonly ca: string
  private readonly name: string
  private readonly privateKey: KeyObject

  /** @param lifetime milliseconds from now. */
  constructor(name: string = 'Test authority', lifetime: number = 365 * 24 * hour) {
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    this.name = name
    this.privateKey = privateKey
    this.ca = certificate({
      issuer: name,
      subject: name,
      publicKey,
      issuerKey: privateKey,
      extension: extensionOf(x509.id_ce_basicConstraints, true, new x509.BasicConstraints({ cA: true })),
      notAfter: new Date(Date.now() + lifetime),
    })
  }

  /**
   * A certificate with the address 127.0.0.1 and the DNS name `host`.
   * @param lifetime milliseconds from now; negative: it has expired.
   */
  issue(subject: string, host: string = 'localhost', lifetime: number = 24 * hour): TestCertificate {
    const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
    const names = [new x509.GeneralName({ dNSName: host }), new x509.GeneralName({ iPAddress: '127.0.0.1' })]
    const cert = certificate({
      issuer: this.name,
      subject,
      publicKey,
      issuerKey: this.privateKey,
      extension: extensionOf(x509.id_ce_subjectAltName, false, new x509.SubjectAlternativeName(names)),
      notAfter: new Date(Date.now() + lifetime),
    })
    return { key: privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(), cert }
  }
}

/** Node.js signs, because the higher-level libraries use WebCrypto and so cannot make a certificate synchronously. */
function certificate({ issuer, subject, publicKey, issuerKey, extension, notAfter }: Contents): string {
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: Uint8Array.of(1, ...randomBytes(8)).buffer,
    signature: ecdsaWithSha256,
    issuer: nameOf(issuer),
    validity: new x509.Validity({ notBefore: new Date(Math.min(Date.now(), notAfter.getTime()) - hour), notAfter }),
    subject: nameOf(subject),
    subjectPublicKeyInfo: AsnConvert.parse(publicKey.export({ type: 'spki', format: 'der' }), x509.SubjectPublicKeyInfo),
    extensions: new x509.Extensions([extension]),
  })

  const signatureValue = Uint8Array.from(sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertificate)), issuerKey)).buffer
  const signed = new x509.Certificate({ tbsCertificate, signatureAlgorithm: ecdsaWithSha256, signatureValue })
  return new X509Certificate(Buffer.from(AsnConvert.serialize(signed))).toString()
}

function nameOf(name: string): x509.Name {
  const attribute = new x509.AttributeTypeAndValue({ type: commonName, value: new x509.AttributeValue({ utf8String: name }) })
  return new x509.Name([new x509.RelativeDistinguishedName([attribute])])
}

function extensionOf(extnID: string, critical: boolean, value: object): x509.Extension {
  return new x509.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) })
}
