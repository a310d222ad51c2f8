import { element } from './elements.js'
import { request, requestTimeout, storedToken, storeToken } from './requests.js'

const form = /** @type {HTMLFormElement} */ (element('login'))
const input = /** @type {HTMLInputElement} */ (element('token'))

async function showConsole() {
  form.hidden = true
  for (const part of document.querySelectorAll('header, main')) part.removeAttribute('hidden')
  await import('./console.js')
}

/** @param {readonly string[]} tokens they are tried in this order. */
async function logIn([token, ...others]) {
  storeToken(token)
  const problem = await request('login', {}, { signal: AbortSignal.timeout(requestTimeout) }).then(
    (isValid) => (isValid ? undefined : 'That token is not valid.'),
    (error) => /** @type {Error} */ (error).message,
  )
  if (problem === undefined) return showConsole()
  if (others.length > 0) return logIn(others)

  storeToken('')
  element('refused').textContent = problem
  input.value = ''
}

/**
 * Takes the token from a fragment such as #token=… or #queue?path=…&token=…, and leaves the rest as the page's address. Browsers
 * never send the fragment, so it appears in no server's log.
 * @param {string} fragment without its `#`.
 * @returns whether it had a token.
 */
function logInFromFragment(fragment) {
  const match = /(^|[?&#])token=([^&]*)&?/.exec(fragment)
  if (match === null) return false

  const [whole, separator, encoded] = match
  const rest = fragment.slice(match.index + whole.length)
  const place = fragment.slice(0, match.index) + (rest === '' ? '' : separator + rest)
  // An address that is pasted into the form without a place keeps the one that the page has.
  const kept = location.hash === `#${fragment}` ? '' : location.hash
  history.replaceState(null, '', location.pathname + (place === '' ? kept : `#${place}`))

  // A `+` is itself in a token that was pasted, as in base64, but a space in one that was encoded like a form.
  const readings = [encoded.replaceAll('+', '%2B'), encoded].map((each) => new URLSearchParams(`t=${each}`).get('t') ?? '')
  void logIn([...new Set(readings)])
  return true
}

const logInFromAddress = () => logInFromFragment(location.hash.slice(1))

form.addEventListener('submit', (event) => {
  event.preventDefault()
  // People also paste the whole address that `copycat console` has printed.
  const [, fragment = ''] = /^\s*https?:\/\/\S*?#(\S+)\s*$/.exec(input.value) ?? []
  if (!logInFromFragment(fragment)) void logIn([input.value])
})
// This script has loaded, so relative addresses lead to the console.
form.querySelector('button')?.removeAttribute('disabled')

if (!logInFromAddress() && storedToken() !== '') void showConsole()
// Pasting the address into a tab that already shows this page does not load it again.
addEventListener('hashchange', logInFromAddress)
