// Uses the page in Chromium as a person does: reads it, and types into it.
import { until } from '../cluster/until.ts'
import type { Started } from '../local/command-line.ts'
import { eventually } from '../local/testnet-folder.ts'
import type { Page } from '../support/chromium.ts'

export const PAGE_WITHIN_MS = 150_000

/** What `trellis open` prints. */
export const printedAddress = async ({ output }: Started): Promise<URL> =>
  new URL(await eventually(() => /^http:\S+#\S+(?=\n)/m.exec(output().stdout)?.[0], output, PAGE_WITHIN_MS))

/** `page` returns the page that is open now. */
export function visitorOf(page: () => Page) {
  /** On one line, and without the commas in numbers. */
  const textOf = (selector: string): Promise<string> =>
    page().evaluate(
      `document.querySelector('${selector}')?.innerText.replace(/\\s+/g, ' ').replace(/,(?=\\d)/g, '') ?? ''`,
    )
  async function shows(selector: string, expected: RegExp): Promise<RegExpExecArray> {
    let text = ''
    const match = async () => {
      text = await textOf(selector)
      return expected.exec(text) ?? undefined
    }
    const state = () => JSON.stringify({ selector, expected: String(expected), text, complaints: page().complaints })
    return (await until('a text on the page', { withinMs: PAGE_WITHIN_MS, everyMs: 200, describe: state }, match))!
  }
  const focus = (selector: string): Promise<void> => page().evaluate(`document.querySelector('${selector}').focus()`)

  /** The text of the dialog, and the hashes of its links. */
  async function lookUp(query: string | number): Promise<{ text: string; links: string[] }> {
    await page().evaluate(`document.querySelector('search form').reset()`)
    await focus('search input')
    await page().type(String(query))
    await page().press('Enter')
    const { input: text } = await shows('dialog[open]', /verified|No result|do not know/)
    const links = await page().evaluate<string[]>(
      `[...document.querySelectorAll('dialog .link')].map(link => link.title)`,
    )
    await page().press('Escape')
    await shows('dialog', /^$/)
    return { text, links }
  }
  /** Waits until there is a proof: the light node may be behind, or a node may be late. */
  async function proved(query: string | number): ReturnType<typeof lookUp> {
    let last: Awaited<ReturnType<typeof lookUp>>
    const hasProof = async () => {
      last = await lookUp(query)
      return last.text.includes('verified in this browser') && last
    }
    return await eventually(hasProof, () => last, PAGE_WITHIN_MS)
  }

  /** Without Chromium's remarks on connections that ended: the light node gives up on a node that is late. */
  const errors = (): string[] => page().complaints.filter(text => !text.startsWith('WebSocket '))

  return { errors, textOf, shows, focus, lookUp, proved }
}
