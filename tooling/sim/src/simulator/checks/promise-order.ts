import type { ClientCore } from '@copycat/client/internal'

/** Checks that the successful commands of a client resolve in the order in which they were submitted. */
export function checkPromiseOrder(client: Pick<ClientCore, 'submitCommand'>, violated: (text: string) => void): void {
  const submit = client.submitCommand.bind(client)
  let submitted = 0
  let latest = 0
  client.submitCommand = (write, decode, options, scope) => {
    const number = ++submitted
    const call = submit(write, decode, options, scope)
    const resolved = (): void => {
      if (number < latest) violated(`command ${number} resolved after command ${latest}`)
      latest = number
    }

    call.then(resolved, () => {})
    return call
  }
}
