// Runs the light node beside the page, so that a long sync does not freeze the page.
import { required } from '../../foundation/required.ts'
import { connectRpc } from '../../foundation/rpc/connection.ts'
import { webWorkerChannel } from '../../foundation/rpc/web-channels.ts'
import { BrowserNode } from './browser-node.ts'
import type { PageEnd, WorkerEnd } from './messages.ts'

const ROUND_MS = 500

let node: BrowserNode | undefined
const served: WorkerEnd = {
  prove: async query => await node?.prove(query),
  // The node exists by the time of these two calls, because they are about connections that it has asked for.
  answerStatus: (peer, bytes) => required(node, 'the light node').answerStatus(peer, bytes),
  disconnected: peer => required(node, 'the light node').disconnected(peer),
}
const page: PageEnd = connectRpc<PageEnd>(webWorkerChannel(self), served).call
const fail = (error: unknown): void => page.failed((error as Error).message)

async function run(): Promise<void> {
  const genesis = await page.genesis()
  // The chains of other projects have no such genesis. In a DAG, nodes do not serve the headers of merged blocks.
  if (!genesis || genesis.consensus === 'dag') return page.declined()
  node = await BrowserNode.open(genesis, page, fail)
  const isRelayed = await page.isRelayed()
  for (;;) {
    const { nodes, blocks } = await page.shown()
    await node.follow(nodes)
    if (isRelayed) node.poll()
    page.report(await node.status(blocks))
    await new Promise(resolve => setTimeout(resolve, ROUND_MS))
  }
}

run().catch(fail)
