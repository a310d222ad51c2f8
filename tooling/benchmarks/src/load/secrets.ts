/**
 * Every measured cluster has a secret, as one on several machines must, so its connections are encrypted. Clients use the same
 * one, as they do with `COPYCAT_SECRET`. Anybody may know it, because the clusters only listen on 127.0.0.1.
 */
export const secrets: { readonly members: readonly string[] } = { members: ['9e27d4c1508fb36a41c9e0735bd8f2a6'] }
