import { openCopycat } from '@copycat/all'
import type { EmbeddedOptions } from '../messages.ts'
import { secrets } from '../secrets.ts'
import type { Store } from '../store.ts'
import { mapOn } from './copycat-store.ts'

/** A map on a member that is opened as in an application, with a secret and otherwise default options. */
export async function openEmbeddedStore({ directory, ...options }: EmbeddedOptions): Promise<Store> {
  const copycat = await openCopycat({ ...options, bootstrap: 'all', dataDir: directory, secrets })
  return { ...(await mapOn(copycat)), close: () => copycat.close() }
}
