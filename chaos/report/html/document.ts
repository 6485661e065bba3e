// One self-contained HTML file: no scripts, no external resources, and a content security policy that forbids both.

import { createHash } from 'node:crypto'
import type { Verdict } from '../../../api/verdict.ts'
import { resultWords } from '../outcome.ts'
import { textElement } from './markup.ts'
import { STYLE } from './style.ts'

/** `body`: elements, each on its own lines. */
export function htmlDocument(
  { result, experiment, testnet }: Pick<Verdict, 'result' | 'experiment' | 'testnet'>,
  ...body: readonly string[]
): string {
  const policy = `default-src 'none'; style-src 'sha256-${createHash('sha256').update(STYLE).digest('base64')}'; base-uri 'none'; form-action 'none'`
  return [
    '<!doctype html>',
    '<html lang="en">',
    '<head>',
    '<meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    textElement('title', {}, `${resultWords[result]}: ${experiment} on ${testnet}`),
    `<style>${STYLE}</style>`,
    '</head>',
    '<body>',
    ...body,
    '</body>',
    '</html>',
    '',
  ].join('\n')
}
