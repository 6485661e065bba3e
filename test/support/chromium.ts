// Drives this machine's Chromium headlessly through Playwright, so that tests see pages as people do.
import { accessSync, constants } from 'node:fs'
import { delimiter, join } from 'node:path'
import { type BrowserContext, chromium } from 'playwright-core'

const NAMES = ['chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable']
const START_TIMEOUT_MS = 90_000
const CALL_TIMEOUT_MS = 60_000

/**
 * Returns the path of Chromium, or undefined if it is not installed. The variable CHROMIUM can name one in an unusual
 * place.
 */
export function findChromium(): string | undefined {
  const folders = (process.env.PATH ?? '').split(delimiter)
  const candidates = [process.env.CHROMIUM, ...NAMES.flatMap(name => folders.map(folder => join(folder, name)))]
  return candidates.find(path => {
    try {
      accessSync(path ?? '', constants.X_OK)
      return true
    } catch {
      return false
    }
  })
}

/** @throws Error when this machine has none */
export function requireChromium(): string {
  const path = findChromium()
  if (path === undefined) throw new Error('no Chromium in PATH; install one, or set CHROMIUM=/path/to/one')
  return path
}

export interface View {
  readonly width: number
  readonly dark?: boolean
  readonly print?: boolean
}

export interface Page {
  /** These are the URLs that the page has requested, including its own. */
  readonly requests: readonly string[]
  /** These are the errors and the violations of security policies that the page has reported. */
  readonly complaints: readonly string[]
  /** Returns the size of all binary messages that the page's WebSockets have sent and received. */
  binaryBytes(): number
  look(view: View): Promise<void>
  /** The value of an expression in the page, as JSON. */
  evaluate<T>(expression: string): Promise<T>
  /** Clicks with the mouse in the middle of an element. */
  click(selector: string): Promise<void>
  press(key: string): Promise<void>
  /** Types the text into the field that has the focus. */
  type(text: string): Promise<void>
  close(): Promise<void>
  pdf(): Promise<Buffer>
}

export interface Chromium {
  open(url: string): Promise<Page>
  /** Returns the pids of all processes of the browser. */
  pids(): Promise<number[]>
  close(): Promise<void>
}

export async function startChromium(path: string): Promise<Chromium> {
  // With a temporary profile, so that IndexedDB is on disk and shared by all pages.
  const context = await chromium.launchPersistentContext('', {
    executablePath: path,
    timeout: START_TIMEOUT_MS,
    // WebRTC would announce its addresses by multicast, and would need a network besides loopback.
    args: ['--disable-gpu', '--disable-features=WebRtcHideLocalIpsWithMdns', '--allow-loopback-in-peer-connection'],
    // Chromium ends with this process anyway, and the callers have signal handlers of their own.
    handleSIGINT: false,
    handleSIGTERM: false,
    handleSIGHUP: false,
  })
  context.setDefaultTimeout(CALL_TIMEOUT_MS)
  return {
    open: url => openPage(context, url),
    pids: async () => {
      const session = await context.browser()!.newBrowserCDPSession()
      const { processInfo } = await session.send('SystemInfo.getProcessInfo')
      await session.detach()
      return processInfo.map(({ id }) => id)
    },
    close: () => context.close(),
  }
}

async function openPage(context: BrowserContext, url: string): Promise<Page> {
  const page = await context.newPage()
  const requests: string[] = []
  const complaints: string[] = []
  let binaryBytes = 0
  const count = ({ payload }: { payload: string | Buffer }): void => {
    if (typeof payload !== 'string') binaryBytes += payload.length
  }
  page.on('request', request => requests.push(request.url()))
  page.on('websocket', socket => {
    requests.push(socket.url())
    socket.on('framesent', count).on('framereceived', count)
  })
  page.on('console', message => complaints.push(message.text()))
  page.on('pageerror', error => complaints.push(error.stack ?? error.message))
  await page.goto(url)
  return {
    requests,
    complaints,
    binaryBytes: () => binaryBytes,
    evaluate: expression => page.evaluate(expression),
    click: selector => page.locator(selector).first().click(),
    press: key => page.keyboard.press(key),
    type: text => page.keyboard.insertText(text),
    close: () => page.close(),
    look: async ({ width, dark = false, print = false }) => {
      await page.bringToFront()
      await page.setViewportSize({ width, height: 900 })
      await page.emulateMedia({ media: print ? 'print' : 'screen', colorScheme: dark ? 'dark' : 'light' })
    },
    pdf: () => page.pdf({ preferCSSPageSize: true, printBackground: true }),
  }
}
