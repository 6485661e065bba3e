// The page of a small testnet in Chromium, and the server behind it. The tests share the testnet and run in order.
// @module-tag judging
import { once } from 'node:events'
import { chmodSync, existsSync, statSync } from 'node:fs'
import { get } from 'node:http'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { WebSocket } from 'ws'
import { servePage } from '../../cli/open/server.ts'
import { ListedRuns } from '../../local/state/runs.ts'
import type { BlockView } from '../../runtime/http/view.ts'
import type { BrowserAccess } from '../../sdk/driver.ts'
import { localDriver } from '../../sdk/local/driver.ts'
import type { NodeRow } from '../../sdk/model/node-rows.ts'
import { callCommand } from '../local/call-command.ts'
import { commandLine, experimentYaml, realNodes, type Started, testnetYaml } from '../local/command-line.ts'
import { eventually } from '../local/testnet-folder.ts'
import { type Chromium, findChromium, type Page, startChromium } from '../support/chromium.ts'
import { askPageServer } from '../support/page-server.ts'
import { lyingPlace } from './lying-place.ts'
import { printedAddress, visitorOf, PAGE_WITHIN_MS as WITHIN_MS } from './visitor.ts'

const path = findChromium()
if (path === undefined) console.log('skipped: the page needs a Chromium in PATH, or CHROMIUM=/path/to/one')

const cli = commandLine(realNodes)
let up: Started
/** With the token. */
let url: URL

const nodes = async (): Promise<NodeRow[]> => JSON.parse((await callCommand(cli, 'nodes', '-o', 'json')).stdout)

beforeAll(async () => {
  const miners = testnetYaml('shown', { miner: 3 }, '{ blockInterval: 500ms, finality: { checkpointInterval: 4 } }')
  const yaml = `${miners}    - { name: load, role: load }\n  load: { rate: 2, accounts: 4 }\n`
  const browser = join(cli.folder, cli.file('browser', '#!/bin/sh\necho "$1" > draft && mv draft opened\n'))
  chmodSync(browser, 0o755)
  up = cli.start(['up', cli.file('testnet.yaml', yaml), '--open', '--timeout', '150'], { BROWSER: browser })
  url = await printedAddress(up)
})
afterAll(() => cli.remove())

describe('the server', () => {
  async function admits(address: URL, headers: Record<string, string> = {}): Promise<boolean> {
    const socket = new WebSocket(address.origin, address.hash.slice(1) || [], {
      headers: { origin: address.origin, ...headers },
    })
    const isOpen = await once(socket, 'open').then(
      () => true,
      () => false,
    )
    socket.close()
    return isOpen
  }

  test('gives the browser a private file, and no secret that `ps` would show', async () => {
    await eventually(() => existsSync(join(cli.folder, 'opened')), up.output, WITHIN_MS)
    expect(cli.read('opened')).not.toContain(url.hash.slice(1))
    expect(statSync(new URL(cli.read('opened'))).mode & 0o077).toBe(0)
  })

  test('refuses a wrong token, another origin and another host', async () => {
    expect(await admits(url)).toBe(true)
    expect(await admits(new URL('/', url))).toBe(false)
    expect(await admits(new URL('#wrong', url))).toBe(false)
    expect(await admits(url, { origin: 'http://127.0.0.1:1' })).toBe(false)
    expect(await admits(url, { origin: 'http://localhost.example', host: 'localhost.example' })).toBe(false)
    const [response] = await once(get(url, { headers: { host: 'localhost.example' } }), 'response')
    expect(response.resume().statusCode).toBe(403)
  })

  test.each([
    [{ kind: 'read', node: 'miner-0', path: '/v1/blocks/1/../../../metrics' }, 'at path'],
    [{ kind: 'read', node: '127.0.0.1', path: '/v1/blocks/1' }, 'there is no node'],
    [{ kind: 'start', experiment: 'testnet.yaml' }, 'the library has no experiment'],
    [
      {
        kind: 'start-file',
        name: 'own.yaml',
        text: experimentYaml('shown', '{ name: a, duration: 9s, select: { count: 1 }, replace: { command: sh } }'),
      },
      'does not start other programs',
    ],
  ] as const)('refuses request %#', async (request, reason) => {
    await expect(askPageServer(url, request)).rejects.toThrow(reason)
  })

  test('with --readonly, neither starts nor aborts', { tags: 'full' }, async () => {
    const open = cli.start(['open', '--readonly', '--no-browser'])
    onTestFinished(() => void open.child.kill())
    const address = await printedAddress(open)
    for (const kind of ['start', 'abort'] as const)
      await expect(askPageServer(address, { kind, experiment: 'halves' })).rejects.toThrow('--readonly')
    open.child.kill('SIGINT')
    expect((await open.ended).code).toBe(0)
  })

  test('serves at most 600 KiB compressed, under a content security policy', async () => {
    let bytes = 0
    for (const file of ['/', '/page.css', '/page.js', '/light.js', '/dial.js']) {
      const response = await fetch(new URL(file, url))
      expect(response.headers.get('content-security-policy')).toContain("default-src 'none'")
      bytes += gzipSync(await response.bytes()).length
    }
    expect(bytes).toBeLessThanOrEqual(600 * 1024)
  })
})

test('a node refuses malformed requests of a light node', async () => {
  const [node] = await nodes()
  for (const request of ['pool/00', 'headers/0', 'status/00'])
    expect((await fetch(`${node!.url}/v1/sync/${request}`)).status, request).toBe(400)
})

describe.skipIf(path === undefined)('the page', () => {
  let chromium: Chromium
  let page: Page

  async function visit(address: string): Promise<void> {
    await page?.close()
    page = await chromium.open(address)
    const isRedirected = () => page.requests.some(request => request.endsWith('/page.js'))
    await eventually(isRedirected, () => page.requests, WITHIN_MS)
    await page.look({ width: 1_280 })
  }
  const { errors, textOf, shows, focus, lookUp, proved } = visitorOf(() => page)

  beforeAll(async () => {
    chromium = await startChromium(path!)
    await visit(cli.read('opened').trim())
  })
  afterAll(() => chromium?.close())

  test('shows the testnet, and a node that is selected by keyboard', async () => {
    await shows('#network .key', /4 nodes at height/)
    await focus('#network select')
    await page.press('ArrowDown')
    await shows('#node', /^miner-0 .* miner-1 (in|out)bound .* info /)
  })

  test('its light node follows finality, over WebSocket, and no node counts it among its peers', async () => {
    const [, height, hash] = await shows('#light', /verified in this browser .* Finalized (\d+) (\w{8}) /)
    await shows('#light', /WebSocket/)
    await shows('#blocks', /✓ verified/)
    const all = await nodes()
    const hashAtNode = async () =>
      ((await (await fetch(`${all[0]!.url}/v1/blocks/${height}`)).json()) as BlockView).hash
    await expect.poll(hashAtNode, { timeout: WITHIN_MS }).toContain(hash)
    for (const { inbound, outbound } of all) expect(inbound! + outbound!).toBeLessThan(all.length)
  })

  test('proves a block, a transaction in it, and the account that sent it', async () => {
    const [node] = await nodes()
    const withTransactions = async () => {
      const { blocks } = (await (await fetch(`${node!.url}/v1/blocks?limit=100`)).json()) as { blocks: BlockView[] }
      return blocks.find(({ finalized, transactionCount }) => finalized && transactionCount)
    }
    const { height, hash } = await eventually(withTransactions, up.output, WITHIN_MS)
    expect((await lookUp(height)).text).toContain(hash)
    const block = await proved(hash)
    const transaction = await proved(block.links.at(-1)!)
    const [includedIn, sender] = transaction.links
    expect(includedIn).toBe(hash)
    expect((await proved(sender!)).text).toMatch(/Balance [1-9]\d* Nonce [1-9]/)
    expect((await lookUp('miner')).text).toContain('enter a height')
  })

  test('runs a file, shows the partition, aborts by keyboard, and shows the verdict and the heal', {
    tags: 'full',
  }, async () => {
    const choose = (text: string) =>
      page.evaluate(`{
        const files = new DataTransfer(), input = document.querySelector('[type=file]')
        files.items.add(new File([${JSON.stringify(text)}], 'own.yaml'))
        input.files = files.files
        input.dispatchEvent(new Event('change'))
      }`)
    await choose(experimentYaml('other', '{ name: cut, duration: 10m, partition: { shape: halfs } }'))
    await shows('#experiment [role=alert]', /own.yaml:8.*halves/)
    await choose(
      `${experimentYaml('other', '{ name: cut, duration: 10m, partition: { shape: halves } }')}  steadyState: { within: 150s, samples: 2 }\n`,
    )
    await shows('#summary', /Split into 2 chains · a partition cuts 2 from 2 nodes/)
    await shows('#network .key', /^\w{4} 2 nodes at height \d+ \w{4} 2 nodes.* the cut: nothing passes/)
    // With three peers the light node is on both sides, and it does not join them.
    await shows('.sources', /( \w+-\d){3}/)
    await shows('#chains', /branch \w{4}.*branch \w{4}/)
    await shows('.primary[aria-disabled=false]', /Abort/)
    await focus('.primary')
    await page.press('Enter')
    await shows('#experiment', /Verdict of cut Open the report .*Liveness ○.*No crash.*the run was aborted/)
    const report = new URL(await page.evaluate<string>(`document.querySelector('#experiment a').href`))
    expect(await (await fetch(report)).text()).toContain('<b>cut on shown</b>')
    expect((await fetch(new URL('other', report))).status).toBe(404)
    expect((await fetch(new URL('../guessed/cut', report))).status).toBe(404)
    await shows('#summary', /^One chain$/)
    await shows('#chains', /branch \w{4} \(won\)/)
  })

  test('starts an experiment of the library by keyboard, and aborts it by mouse', { tags: 'full' }, async () => {
    await shows('.primary[aria-disabled=false]', /Start/)
    await focus('#experiment select')
    await page.press('Tab')
    await page.press('Enter')
    await shows('#experiment .faults', /halves/)
    await shows('.primary[aria-disabled=false]', /Abort/)
    await page.click('.primary')
    await shows('#experiment', /Verdict of halves/)
    expect(new ListedRuns(join(cli.home, 'shown')).read().ended.at(-1)?.follow()?.read().isAborted).toBe(true)
  })

  test('fits a phone and a wide screen, accuses no honest node, and asks no other server', async () => {
    for (const width of [390, 1_280, 1_920]) {
      await page.look({ width })
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBeLessThanOrEqual(width)
    }
    expect(await textOf('#light')).not.toMatch(/no longer followed|does not run/)
    // The first request is for the file that redirects.
    const exceptToNodes = page.requests.slice(1).filter(request => !request.startsWith('ws://127.0.0.1:'))
    expect(new Set(exceptToNodes.map(request => new URL(request).origin))).toEqual(new Set([url.origin]))
    expect(errors()).toEqual([])
  })

  test('follows the other nodes after it has caught a liar', { tags: 'full' }, async () => {
    const [liar] = await nodes()
    const place = lyingPlace(localDriver({ TRELLIS_HOME: cli.home }), liar!, 'headers')
    const caught = Promise.withResolvers<void>()
    const listen: BrowserAccess['listen'] = async (testnet, node, ...rest) => {
      if (node !== liar!.name) await caught.promise
      return await place.browsers!.listen(testnet, node, ...rest)
    }
    const liarFirst = { ...place, browsers: { ...place.browsers!, listen } }
    const server = await servePage({ driver: liarFirst, testnet: 'shown', readonly: true, transport: 'websocket' }, 0)
    onTestFinished(server.close)
    await visit(server.url)
    await shows('#light', /Head 0 .* miner-0 sent invalid headers/)
    caught.resolve()
    await shows('#light', /Finalized [1-9]/)
    expect(await textOf('.sources')).not.toContain('miner-0')
  })

  test('says that it is out of date when the testnet ends, and `up` ends too', async () => {
    await visit(url.href)
    await shows('#light', /verified in this browser/)
    await cli.run('down', 'shown')
    await shows('#summary', /Out of date/)
    expect(await textOf('main')).not.toContain('verified')
    expect((await up.ended).code).toBe(0)
    expect(existsSync(new URL(cli.read('opened')))).toBe(false)
  })
})
