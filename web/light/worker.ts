// Runs the light node beside the page, so that a long sync does not stop the picture. The name of the worker is the token.
import { openSocket } from '../socket.ts'
import { BrowserNode } from './browser-node.ts'
import type { FromLightNode, ToLightNode } from './messages.ts'

const ROUND_MS = 500

const post = (message: FromLightNode): void => self.postMessage(message)
const fail = (error: unknown): void => post({ kind: 'stopped', reason: (error as Error).message })

async function run(): Promise<void> {
  const { ask } = await openSocket(self.name)
  const genesis = await ask({ kind: 'genesis' })
  if (!genesis) throw new Error('it cannot follow the chains of other projects')
  // Nodes serve only the headers of the main chain, without those of the blocks that it merged.
  if (genesis.consensus === 'dag') throw new Error('it cannot follow a testnet with `consensus: dag`')
  const node = await BrowserNode.open(genesis, ask, fail)
  let testnet: Extract<ToLightNode, { kind: 'testnet' }> = { kind: 'testnet', nodes: [], blocks: [] }
  self.onmessage = ({ data }: MessageEvent<ToLightNode>) => {
    if (data.kind === 'testnet') testnet = data
    else node.prove(data.query).then(item => post({ kind: 'proved', id: data.id, item }), fail)
  }
  for (;;) {
    await node.follow(testnet.nodes)
    post({ kind: 'running', status: await node.status(testnet.blocks) })
    await new Promise(resolve => setTimeout(resolve, ROUND_MS))
  }
}

run().catch(fail)
