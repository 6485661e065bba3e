// Runs the light node beside the page, so that a long sync does not stop the picture.
import { type Endpoint, proxy, wrap } from 'comlink'
import { BrowserNode } from './browser-node.ts'
import type { PageEnd } from './messages.ts'

const ROUND_MS = 500

const page: PageEnd = wrap<PageEnd>(self as Endpoint)
const fail = (error: unknown): void => page.failed((error as Error).message)

async function run(): Promise<void> {
  const genesis = await page.genesis()
  // The chains of other projects have no such genesis. In a DAG, nodes do not serve the headers of merged blocks.
  if (!genesis || genesis.consensus === 'dag') return page.declined()
  const node = await BrowserNode.open(genesis, page, fail)
  const isRelayed = await page.isRelayed()
  page.started(proxy(node))
  for (;;) {
    const { nodes, blocks } = await page.shown()
    await node.follow(nodes)
    if (isRelayed) node.poll()
    page.report(await node.status(blocks))
    await new Promise(resolve => setTimeout(resolve, ROUND_MS))
  }
}

run().catch(fail)
