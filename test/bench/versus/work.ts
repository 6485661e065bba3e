// How often the whole network does each step for one transaction. V8 counts the calls, so the node needs no counters.

import { readFileSync } from 'node:fs'
import { mkdtempDisposable, readdir, readFile } from 'node:fs/promises'
import type { Profiler } from 'node:inspector'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { StackName } from '../../../api/testnet/stacks.ts'
import { MIN_BYTES_IN_BODY } from '../../../node/chain/body.ts'
import { scrape } from '../../support/metrics.ts'
import { mainChain, transactionsIn, underLoad } from '../load.ts'
import { LOAD_MS } from '../load-rule.ts'
import { against, type Row } from '../row.ts'

const RATE = 300

/** A transaction of the load, as an element of a body. */
const TRANSACTION_BYTES = MIN_BYTES_IN_BODY + 64

/**
 * Each step is counted by a function, and `calls` calls of it make one step. `containing` tells that function from
 * others of the same name. `least` is the minimum for a number of nodes, by default one step for each node.
 */
const steps = [
  // A transaction has three numbers. It is encoded for gossip, and by each node for its id and for the stored block.
  {
    step: 'encoded',
    of: 'value_serializeToBytes',
    containing: 'setUint16',
    calls: 3,
    least: (nodes: number) => 1 + 2 * nodes,
  },
  { step: 'decoded', of: 'exactTransaction', least: (nodes: number) => nodes - 1 },
  { step: 'hashed into its id', of: 'hashTransaction' },
  { step: "hashed into a body's root", of: 'bodyLeaf' },
  { step: 'hashed into a short id', of: 'keyedHash', only: ['gossipsub', 'websocket'] },
  { step: 'verified', of: 'transactionJob', least: (nodes: number) => nodes - 1 },
  { step: 'executed', of: '#credit', calls: 2 },
]

export async function workPerTransaction(stack: StackName): Promise<Row[]> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'trellis-work-'))
  const { nodes, committed, sentBytes } = await underLoad(
    RATE,
    async (network, events) => {
      await delay(LOAD_MS)
      const committed = transactionsIn(await mainChain(network, events))
      events.stop()
      const metrics = await Promise.all(network.nodes.map(({ client }) => scrape(client.endpoint.statusUrl)))
      const sentBytes = metrics.reduce(
        (sum, read) => sum + read('trellis_node_protocol_bytes_total', { direction: 'out' }),
        0,
      )
      // V8 writes the counts only at an orderly exit.
      await Promise.all(network.nodes.map(({ name }) => network.kill(name, 'SIGTERM')))
      return { nodes: network.nodes.length, committed, sentBytes }
    },
    { stack, env: { NODE_V8_COVERAGE: folder.path } },
  )
  const scripts = await Array.fromAsync(
    await readdir(folder.path),
    async (file): Promise<Profiler.ScriptCoverage[]> =>
      JSON.parse(await readFile(join(folder.path, file), 'utf8')).result,
  )
  const functions = Map.groupBy(
    scripts.flat().flatMap(({ url, functions }) => functions.map(it => ({ ...it, url }))),
    it => it.functionName,
  )
  const row = (step: string, count: number, least: number): Row =>
    against(least, {
      name: `among ${nodes} nodes on ${stack}, a transaction is ${step}`,
      value: count / committed,
      unit: 'times',
    })
  const counted = steps
    .filter(({ only }) => only?.includes(stack) ?? true)
    .map(({ step, of, containing = '', calls = 1, least }) => {
      const count = functions
        .get(of)
        ?.filter(({ url, ranges: [whole] }) =>
          readFileSync(new URL(url), 'utf8').slice(whole!.startOffset, whole!.endOffset).includes(containing),
        )
        .reduce((sum, { ranges }) => sum + ranges[0]!.count, 0)
      if (!count) throw new Error(`no node called ${of}; if it has another name now, write that here`)
      return row(step, count / calls, least?.(nodes) ?? nodes)
    })
  // This is all traffic, in units of a transaction. Each byte that is sent is encrypted once.
  return [...counted, row('encrypted and sent', sentBytes / TRANSACTION_BYTES, nodes - 1)]
}
