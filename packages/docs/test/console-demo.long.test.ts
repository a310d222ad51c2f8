import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { chromium } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { writeConsoleDemo } from '../src/console-demo/write-demo.ts'

const executablePath = ['/usr/bin/chromium', '/usr/bin/chromium-browser', '/usr/bin/google-chrome'].find(existsSync)

it.skipIf(executablePath === undefined)('the present page of the console shows the recording without errors', async () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'copycat-console-demo-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))

  writeConsoleDemo(path.resolve(import.meta.dirname, '../../..'), directory)
  const browser = await chromium.launch({ executablePath: executablePath! })
  onTestFinished(() => browser.close())
  const page = await browser.newPage({ viewport: { width: 400, height: 800 } })
  page.setDefaultTimeout(60_000)

  const errors: string[] = []
  page.on('pageerror', ({ message }) => errors.push(message))
  await page.route('**/*', (route) => route.fulfill({ path: path.join(directory, path.basename(route.request().url())) }))
  await page.goto('http://127.0.0.1/console/index.html')

  await page.getByText('3 of 3 members online').waitFor()
  await page.getByRole('link', { name: 'Resources' }).click()
  await page.getByRole('row', { name: /^\/invoices\/lock .*"shop-\d"/ }).waitFor()
  await page.getByRole('link', { name: 'Overview' }).click()
  await page.getByRole('link', { name: 'Show failed jobs' }).click()

  await page
    .getByRole('link', { name: /^#\d+ receipt/ })
    .first()
    .click()
  await page.getByText('at sendMail').waitFor()

  await page.getByRole('button', { name: /^Retry job/ }).click()
  await page.getByText('a recording cannot be changed').waitFor()
  await page.getByRole('link', { name: 'Overview' }).click()
  await page.getByRole('row', { name: 'no answer' }).waitFor()
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(400)

  await page.getByText('3 of 3 members online').waitFor()
  expect(errors).toEqual([])
})
