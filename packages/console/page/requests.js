/** @import { Get, Query } from './types.ts' */
import { h, render } from './elements.js'

/** Milliseconds in which the console must answer. It gives up on the cluster sooner. */
export const requestTimeout = 15_000

/** An origin may have several consoles. */
const tokenKey = `copycat-token ${location.pathname}`

/** The token that this tab has logged in with, or ''. */
export function storedToken() {
  return sessionStorage.getItem(tokenKey) ?? ''
}

/** @param {string} token */
export function storeToken(token) {
  sessionStorage.setItem(tokenKey, token.trim())
}

/**
 * Sends a request to the console.
 * @param {string} name
 * @param {Query} parameters
 * @param {RequestInit} options
 * @returns its JSON.
 * @throws (rejects) an error whose message is for display. It has a `status` if the console has answered.
 */
export async function request(name, parameters, options) {
  /** @param {unknown} cause */
  const throwSilence = (cause) => {
    throw new Error('The console is not responding.', { cause })
  }

  const headers = { 'x-copycat-token': encodeURIComponent(storedToken()) }
  const response = await fetch(`${name}?${new URLSearchParams(parameters)}`, { ...options, headers }).catch(throwSilence)
  const text = await response.text().catch(throwSilence)
  if (!response.ok) throw Object.assign(new Error(text), { status: response.status })

  return JSON.parse(text)
}

/** Loads one part of the page. A new load aborts the one before, so that a late answer never replaces a newer one. */
export class Latest {
  /** @type {AbortController | undefined} */
  #controller

  get isPending() {
    return this.#controller !== undefined
  }

  abort() {
    this.#controller?.abort()
    this.#controller = undefined
  }

  /**
   * @param {Element} target shows the error if `load` fails.
   * @param {(get: Get) => Promise<void>} load
   */
  async run(target, load) {
    this.abort()
    const { signal } = (this.#controller = new AbortController())
    try {
      await load(async (name, parameters) => {
        const answer = await request(name, parameters, { signal: AbortSignal.any([signal, AbortSignal.timeout(requestTimeout)]) })
        signal.throwIfAborted()
        return answer
      })
    } catch (error) {
      if (!signal.aborted) render(target, h('p.empty.bad', {}, /** @type {Error} */ (error).message))
    } finally {
      if (!signal.aborted) this.#controller = undefined
    }
  }
}
