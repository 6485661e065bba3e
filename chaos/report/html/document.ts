// One self-contained HTML file: its content security policy allows only our style and our script, and no external resources.

import { createHash } from 'node:crypto'
import type { Verdict } from '../../../api/results/verdict.ts'
import { resultText } from '../outcome.ts'
import { textElement } from './markup.ts'
import { STYLE } from './style.ts'
import { TIMELINE_SCRIPT } from './timeline-script.ts'

const allowed = (text: string): string => `'sha256-${createHash('sha256').update(text).digest('base64')}'`

/** `body`: elements, each on its own lines. */
export function htmlDocument(
  about: Pick<Verdict, 'result' | 'experiment' | 'testnet' | 'soak'>,
  ...body: readonly string[]
): string {
  const policy = `default-src 'none'; style-src ${allowed(STYLE)}; script-src ${allowed(TIMELINE_SCRIPT)}; base-uri 'none'; form-action 'none'`
  return [
    '<!doctype html>',
    '<html lang="en">',
    '<head>',
    '<meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    textElement('title', {}, `${resultText(about)}: ${about.experiment} on ${about.testnet}`),
    `<style>${STYLE}</style>`,
    '</head>',
    '<body>',
    ...body,
    '</body>',
    '</html>',
    '',
  ].join('\n')
}
