// Logs in with the token of an address such as /#token=…. Browsers never send the fragment, so it appears in no server's log.
function logInFromAddress() {
  const token = new URLSearchParams(location.hash.slice(1)).get('token')
  if (token === null) return
  history.replaceState(null, '', location.pathname)
  const form = document.forms[0]
  form.token.value = token
  form.submit()
}

// This script has loaded, so the form's relative address leads to the console too.
document.querySelector('button')?.removeAttribute('disabled')

logInFromAddress()
// Pasting the address into a tab that already shows this page does not load it again.
addEventListener('hashchange', logInFromAddress)
