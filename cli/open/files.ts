// Holds the static files of the browser page of `trellis open`. They contain nothing about a testnet, so they are
// served without the access token.
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { STYLE } from '../../chaos/report/html/style.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { UsageError } from '../../sdk/errors.ts'

/**
 * This Content-Security-Policy allows WebSockets to any port of loopback, because nodes accept browsers on any free
 * port.
 */
const PAGE_POLICY =
  "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self' ws://127.0.0.1:*; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
/** The light node's worker needs WebAssembly to verify signatures. */
const WORKER_POLICY = "default-src 'none'; script-src 'wasm-unsafe-eval'"

const HTML = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Trellis</title>
<link rel="icon" href="/icon.svg">
<link rel="stylesheet" href="/page.css">
<script type="module" src="/page.js"></script>
<body><noscript>This page needs JavaScript. <code>trellis watch</code> shows the testnet in a terminal.</noscript>
`
const ICON = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="8" fill="#0072b2"/>
<path d="M7 13l12 12M13 7l12 12M7 19L19 7M13 25l12-12" stroke="#fff" stroke-width="2.2" stroke-linecap="round"/></svg>`

interface PageFile {
  readonly headers: Readonly<Record<string, string>>
  readonly body: string
}

/** Returns the files of the page, by path. @throws UsageError in a checkout that was not built */
export const pageFiles = (): ReadonlyMap<string, PageFile> =>
  new Map([
    ['/', file('text/html', HTML)],
    ['/icon.svg', file('image/svg+xml', ICON)],
    ['/page.css', file('text/css', STYLE + bundle('trellis-page.css'))],
    ['/page.js', file('text/javascript', bundle('trellis-page.js'))],
    ['/dial.js', file('text/javascript', bundle('trellis-page-dial.js'))],
    ['/light.js', file('text/javascript', bundle('trellis-page-light.js'), WORKER_POLICY)],
  ])

const file = (type: string, body: string, policy = PAGE_POLICY): PageFile => ({
  body,
  headers: {
    'content-type': `${type}; charset=utf-8`,
    'content-security-policy': policy,
    'cross-origin-opener-policy': 'same-origin',
    'cross-origin-resource-policy': 'same-origin',
    'x-content-type-options': 'nosniff',
    'cache-control': 'no-store',
  },
})

function bundle(name: string): string {
  const path = join(packageFolder(), 'dist', name)
  if (!existsSync(path)) throw new UsageError(`${path} is missing`, 'run `npm run build`')
  return readFileSync(path, 'utf8')
}
