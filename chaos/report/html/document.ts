// Renders the components of a report into one self-contained HTML file.
//
// Nodes write much of the text in a report, so it cannot be trusted. Preact escapes all text and all attributes. This
// file has the only raw HTML, which is our own style and our own script. The content security policy allows only these
// two, and no external resources.

import { createHash } from 'node:crypto'
import { type ComponentChildren, h } from 'preact'
import { renderToString } from 'preact-render-to-string'
import type { Verdict } from '../../../api/results/verdict.ts'
import { withoutControls } from '../../../foundation/text/printable.ts'
import { resultText } from '../outcome.ts'
import { onOwnLines } from './sections/elements.ts'
import { STYLE } from './style.ts'
import { TIMELINE_SCRIPT } from './timeline/script.ts'

/** Returns the whole file. `subject` gives the title of the browser's tab. */
export function htmlDocument(
  subject: Pick<Verdict, 'result' | 'experiment' | 'testnet' | 'soak'>,
  ...body: ComponentChildren[]
): string {
  const policy = [
    `default-src 'none'`,
    `style-src ${hashSourceOf(STYLE)}`,
    `script-src ${hashSourceOf(TIMELINE_SCRIPT)}`,
    `base-uri 'none'`,
    `form-action 'none'`,
  ]
  const head = [
    h('meta', { charset: 'utf-8' }),
    h('meta', { 'http-equiv': 'Content-Security-Policy', content: policy.join('; ') }),
    h('meta', { name: 'viewport', content: 'width=device-width, initial-scale=1' }),
    h('title', null, `${resultText(subject)}: ${subject.experiment} on ${subject.testnet}`),
    h('style', rawContent(STYLE)),
  ]
  const page = h('html', { lang: 'en' }, h('head', null, onOwnLines(head)), h('body', null, onOwnLines(body)))
  return `<!doctype html>\n${withoutControls(renderToString(page))}\n`
}

/** Embeds the script that draws and filters the timeline. It runs as soon as the browser has read it. */
export const TimelineScript = () => h('script', { type: 'module', async: true, ...rawContent(TIMELINE_SCRIPT) })

/** Returns the source expression with which a content security policy allows exactly this style or script. */
const hashSourceOf = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`

/**
 * Returns the property that puts our own code into a `style` or `script` element. A browser decodes no escapes there.
 * @throws Error if the code could end its element, or keep it from ending.
 */
function rawContent(code: string) {
  if (/<\/(?:script|style)|<!--/i.test(code)) throw new Error('the style or the script of the report contains markup')
  return { dangerouslySetInnerHTML: { __html: code } }
}
