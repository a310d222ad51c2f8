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

/** After a costly load, such as a search, the next one waits this many times as long as it took. */
const cooldownFactor = 10

/** Keeps one part of the page loaded. A new load aborts the one before, so that a late answer never replaces a newer one. */
export class Latest {
  #target
  #subject = ''
  #dueAt = 0
  /** @type {AbortController | undefined} */
  #controller

  /** @param {HTMLElement} target shows the error if a load fails. */
  constructor(target) {
    this.#target = target
  }

  abort() {
    this.#controller?.abort()
    this.#controller = undefined
    this.#dueAt = 0
  }

  /**
   * Empties the target if it shows something else, so that another job's buttons don't stay while this one loads.
   * @param {Query} subject
   * @returns whether the subject has changed.
   */
  turnTo(subject) {
    if (this.#subject === JSON.stringify(subject)) return false

    this.#subject = JSON.stringify(subject)
    this.abort()
    render(this.#target)
    this.#target.style.minHeight = ''
    return true
  }

  /**
   * Loads again, unless a load is under way or has been costly.
   * @param {{ isNew: boolean, isCostly?: boolean }} options `isNew`: load in any case, because earlier answers are out of date.
   * @param {(get: Get) => Promise<void>} load
   */
  refresh({ isNew, isCostly = false }, load) {
    if (isNew || (this.#controller === undefined && performance.now() >= this.#dueAt)) void this.#run(load, isCostly)
  }

  /**
   * @param {(get: Get) => Promise<void>} load
   * @param {boolean} isCostly
   */
  async #run(load, isCostly) {
    this.abort()
    const { signal } = (this.#controller = new AbortController())
    const start = performance.now()
    try {
      await load(async (name, parameters, timeout = requestTimeout) => {
        const options = { signal: AbortSignal.any([signal, AbortSignal.timeout(timeout)]) }
        return request(name, parameters, options).finally(() => signal.throwIfAborted())
      })
      this.#target.style.minHeight = ''
      if (isCostly) this.#dueAt = performance.now() + cooldownFactor * (performance.now() - start)
    } catch (error) {
      if (signal.aborted) return

      // A shorter page would scroll to its top, and the person would have lost their place when the list comes back.
      this.#target.style.minHeight = `${this.#target.getBoundingClientRect().height}px`
      render(this.#target, h('p.empty.bad', {}, /** @type {Error} */ (error).message))
    } finally {
      if (!signal.aborted) this.#controller = undefined
    }
  }
}
