// The light node of the page in Chromium, over each transport.
// @module-tag full
// @module-tag judging
import { readFileSync } from 'node:fs'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { servePage } from '../../cli/open/server.ts'
import { dialFromBrowser } from '../../node/browsers/dial.ts'
import { genesisBlock } from '../../node/chain/index.ts'
import { decodeStatus, encodeStatus, LIGHT, SYNC_PROTOCOL_VERSION } from '../../node/sync/messages.ts'
import type { Driver } from '../../sdk/driver.ts'
import { localDriver } from '../../sdk/local/driver.ts'
import type { NodeRow } from '../../sdk/model/node-rows.ts'
import type { PageTransport } from '../../sdk/watch/page-transport.ts'
import { commandLine, realNodes, testnetYaml } from '../local/command-line.ts'
import { eventually } from '../local/testnet-folder.ts'
import { type Chromium, findChromium, type Page, startChromium } from '../support/chromium.ts'
import { lyingPlace } from './lying-place.ts'
import { PAGE_WITHIN_MS, visitorOf } from './visitor.ts'

const path = findChromium()
if (path === undefined) console.log('skipped: the page needs a Chromium in PATH, or CHROMIUM=/path/to/one')

const soon = { timeout: PAGE_WITHIN_MS }
const deadline = (): AbortSignal => AbortSignal.timeout(PAGE_WITHIN_MS)
let chromium: Chromium | undefined
let page: Page
const { errors, textOf, shows, lookUp, proved } = visitorOf(() => page)
const finalized = async (): Promise<number> => Number((await shows('#light', /Finalized ([1-9]\d*)/))[1])

/** On a new port, for which the browser has no headers yet. Returns the address. */
async function visit(place: Driver, transport: PageTransport): Promise<string> {
  const server = await servePage({ driver: place, testnet: 'followed', readonly: true, transport }, 0)
  onTestFinished(server.close)
  chromium ??= await startChromium(path!)
  page = await chromium.open(server.url)
  onTestFinished(() => page.close())
  return server.url
}
afterAll(() => chromium?.close())

describe.each([
  ['gossipsub', ['websocket', 'webrtc']],
  ['websocket', ['relay']],
] as const)('in the %s stack', (stack, transports) => {
  const cli = commandLine(realNodes)
  let place: Driver
  let node: NodeRow
  const genesis = async () => (await place.genesis('followed', deadline()))!

  beforeAll(async () => {
    const yaml = testnetYaml('followed', { miner: 1 }, '{ blockInterval: 300ms, finality: { checkpointInterval: 2 } }')
    await cli.up(yaml.replace('network: {', `network: { stack: ${stack},`))
    place = localDriver({ TRELLIS_HOME: cli.home })
    node = JSON.parse((await cli.run('nodes', '-o', 'json')).stdout)[0]
  })
  afterAll(() => cli.remove())

  if (stack === 'gossipsub')
    test('a node notifies a browser, but neither counts it nor asks for the better chain that it claims', async () => {
      const { chainId, maxBlockBytes } = await genesis()
      const genesisHash = genesisBlock(await genesis()).record.hash
      const start = { hash: genesisHash, height: 0 }
      const claim = encodeStatus({
        protocolVersion: SYNC_PROTOCOL_VERSION,
        genesisHash,
        chainId,
        head: { hash: 'f'.repeat(64), height: 1e6, work: 10n ** 18n },
        justified: start,
        finalized: start,
        name: 'browser',
        capabilities: [LIGHT],
      })
      const methods = new Set<string>()
      const heights = new Set<number>()
      const connection = await dialFromBrowser(
        await place.browsers!.listen('followed', node.name, 'websocket', deadline()),
        {
          genesisHash,
          maxBlockBytes,
          async *onRequest(method, bytes) {
            methods.add(method)
            heights.add(decodeStatus(bytes).head.height)
            yield claim
          },
        },
      )
      const options = { timeoutMs: PAGE_WITHIN_MS }
      await Array.fromAsync(connection.request('status', claim, options))
      await expect.poll(() => heights.size, soon).toBeGreaterThan(2)
      expect([...methods]).toEqual(['status'])
      expect(await place.peers('followed', node, deadline())).toEqual([])
      if (process.platform === 'linux')
        expect(readFileSync(`/proc/${node.pid}/maps`, 'utf8')).not.toContain('datachannel')

      await expect(Array.fromAsync(connection.request('headers', Uint8Array.of(0), options))).rejects.toThrow()
      await connection.closed
    })

  describe.skipIf(path === undefined).each(transports)('over %s', transport => {
    test('follows finality, proves an account, and continues after the page was closed', async () => {
      const read: Driver['read'] = transport === 'relay' ? place.read : () => Promise.reject(new Error('no relay'))
      const url = await visit({ ...place, read }, transport)
      const before = await finalized()
      await proved((await genesis()).accounts[0]!.address)
      expect(errors()).toEqual([])
      await page.close()

      page = await chromium!.open(new URL('#wrong', url).href)
      await shows('h1', /does not open a testnet/)
      await expect.poll(() => page.evaluate('navigator.locks.query().then(({ held }) => held)'), soon).toEqual([])
      await page.close()

      page = await chromium!.open(url)
      const restored = Number((await shows('#light', /continued from height (\d+)/))[1])
      expect(restored).toBeGreaterThanOrEqual(before)
      await expect.poll(finalized, soon).toBeGreaterThan(restored)
    })

    // The checks do not depend on the transport. page.test.ts has forged headers over WebSocket.
    if (transport === 'relay')
      test('rejects forged headers, and names the node that sent them', async () => {
        await visit(lyingPlace(place, node, 'headers'), transport)
        await shows('#light', /Head 0 .* miner-0 sent invalid headers/)
        expect(await textOf('main')).not.toContain('verified')
      })

    if (transport === 'websocket')
      test('rejects a forged proof, and names the node that sent it', async () => {
        await visit(lyingPlace(place, node, 'proofs'), transport)
        await finalized()
        const { address } = (await genesis()).accounts[0]!
        const isCaught = async (): Promise<boolean> => {
          expect((await lookUp(address)).text).not.toContain('verified in this browser')
          return (await textOf('#light')).includes('miner-0 sent a forged proof')
        }
        await eventually(isCaught, () => page.complaints, PAGE_WITHIN_MS)
      })
  })
})
