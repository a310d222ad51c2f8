import { element } from './elements.js'
import { request, requestTimeout, storedToken, storeToken } from './requests.js'

const form = /** @type {HTMLFormElement} */ (element('login'))
const input = /** @type {HTMLInputElement} */ (element('token'))

async function showConsole() {
  form.hidden = true
  for (const part of document.querySelectorAll('header, main')) part.removeAttribute('hidden')
  await import('./console.js')
}

/** @param {string} token */
async function logIn(token) {
  storeToken(token)
  const problem = await request('login', {}, { signal: AbortSignal.timeout(requestTimeout) }).then(
    (isValid) => (isValid ? undefined : 'That token is not valid.'),
    (error) => /** @type {Error} */ (error).message,
  )
  if (problem === undefined) return showConsole()

  storeToken('')
  element('refused').textContent = problem
  input.value = ''
}

/** Takes the token from an address such as /#token=…. Browsers never send the fragment, so it appears in no server's log. */
function logInFromAddress() {
  const token = new URLSearchParams(location.hash.slice(1)).get('token')
  if (token === null) return false

  history.replaceState(null, '', location.pathname)
  void logIn(token)
  return true
}

form.addEventListener('submit', (event) => {
  event.preventDefault()
  // People also paste the whole address that `copycat console` has printed.
  const [, fragment] = /^\s*https?:\/\/\S*?#(token=\S+)\s*$/.exec(input.value) ?? []
  void logIn(new URLSearchParams(fragment).get('token') ?? input.value)
})
// This script has loaded, so relative addresses lead to the console.
form.querySelector('button')?.removeAttribute('disabled')

if (!logInFromAddress() && storedToken() !== '') void showConsole()
// Pasting the address into a tab that already shows this page does not load it again.
addEventListener('hashchange', logInFromAddress)
