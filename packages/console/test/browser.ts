import { existsSync } from 'node:fs'
import path from 'node:path'
import { chromium, type Page } from 'playwright-core'
import { expect, onTestFinished } from 'vitest'
import { Cluster, temporaryDirectory } from './cluster.ts'

export const token = 'a token that nobody guesses'

export const executablePath: string | undefined = [
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
].find(existsSync)
export const skipped: string =
  executablePath === undefined ? ' (SKIPPED: there is no chromium on this machine; install the package chromium)' : ''

const sizes = { wide: { width: 1280, height: 800 }, narrow: { width: 375, height: 800 } }

async function saveScreenshots(page: Page, prefix: string): Promise<void> {
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme })
    await page.screenshot({ path: `${prefix}-${colorScheme}.png`, fullPage: true })
  }
}

/**
 * Checks that nothing is cut off or runs into the next cell, in both sizes.
 * If SCREENSHOTS names a folder, saves pictures there, light and dark.
 */
export async function checkLayout(page: Page, name: string): Promise<void> {
  const folder = process.env['SCREENSHOTS']

  const tooWide = "[...document.querySelectorAll('html, .card')].filter((each) => each.scrollWidth > each.clientWidth).length"

  const overprinted = `[...document.querySelectorAll('td')]
    .filter((cell) => getComputedStyle(cell).overflowX === 'visible' && cell.scrollWidth > cell.clientWidth + 1)
    .map((cell) => cell.textContent)`

  for (const size of ['narrow', 'wide'] as const) {
    await page.setViewportSize(sizes[size])
    if (folder !== undefined) await saveScreenshots(page, path.join(folder, `${name}-${size}`))

    expect.soft(await page.evaluate(tooWide), `${name}, ${size}`).toBe(0)
    expect.soft(await page.evaluate(overprinted), `${name}, ${size}`).toEqual([])
  }
}

export function openCluster(): Promise<Cluster> {
  return Cluster.open(temporaryDirectory())
}

/** @returns the page with its login form, and the errors in the browser's console. */
export async function openPage(url: string): Promise<{ page: Page; errors: string[] }> {
  const errors: string[] = []
  const browser = await chromium.launch({ executablePath: executablePath! })
  onTestFinished(() => browser.close())

  const context = await browser.newContext({ viewport: sizes.wide })
  context.setDefaultTimeout(30_000)

  const page = await context.newPage()
  page.on('dialog', (dialog) => void dialog.accept())
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()))
  page.on('pageerror', ({ message }) => errors.push(message))

  await page.goto(url)
  return { page, errors }
}

/** Uses the keyboard alone, so the form must have the focus. */
export async function logIn(page: Page, typedToken: string): Promise<void> {
  await page.locator('#login button:enabled, #slash:visible').waitFor()
  await page.keyboard.type(typedToken)
  await page.keyboard.press('Enter')
}

/** Logs in, and fails the test if a script of the page throws. */
export async function visit(url: string): Promise<Page> {
  const { page } = await openPage(url)
  const errors: string[] = []
  page.on('pageerror', ({ message }) => errors.push(message))
  onTestFinished(() => expect(errors).toEqual([]))

  await logIn(page, token)
  await page.locator('#health .badge').waitFor()
  return page
}

export function goTo(page: Page, view: string): Promise<void> {
  return page.locator(`#navigation [href="#${view}"]`).click()
}
