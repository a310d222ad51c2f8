import { describe, expect, it } from 'vitest'
import { type Sbom, withBundled } from '@copycat-tooling/build-config/sbom'

const library = { name: 'msgpackr', version: '2.1.3', license: 'MIT' }
const purl = 'pkg:npm/msgpackr@2.1.3'
const refOf = (folder: string): string => `pkg:npm/%40copycat/${folder}@1.0.0`

function sbomOf(folder: string, dependency: string): Sbom {
  return {
    metadata: { component: { 'bom-ref': refOf(folder) } },
    components: [{ 'bom-ref': refOf(dependency) }],
    dependencies: [{ ref: refOf(folder), dependsOn: [refOf(dependency)] }, { ref: refOf(dependency) }],
  }
}

describe('withBundled', () => {
  it.each([
    ['serializer', 'utils'],
    ['core', 'serializer'],
  ])('names the library and its licence in the list of %s', (folder, dependency) => {
    const { components, dependencies } = withBundled(sbomOf(folder, dependency), '@copycat/serializer', library)

    expect(components.at(-1)).toMatchObject({ name: 'msgpackr', purl, licenses: [{ license: { id: 'MIT' } }] })
    expect(dependencies.filter(({ dependsOn }) => dependsOn?.includes(purl)).map(({ ref }) => ref)).toEqual([refOf('serializer')])
  })

  it('leaves the list of a package alone that does not install the library', () => {
    expect(withBundled(sbomOf('buffer', 'utils'), '@copycat/serializer', library)).toEqual(sbomOf('buffer', 'utils'))
  })
})
