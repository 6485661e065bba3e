// How often the whole network does each step for one transaction. V8 counts the calls, so the node needs no counters.
import { mkdtempDisposable, readdir, readFile } from 'node:fs/promises'
import type { Profiler } from 'node:inspector'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { mainChain, transactionsIn, underLoad } from '../load.ts'
import { LOAD_MS } from '../load-rule.ts'
import { against, type Bench } from '../row.ts'

const RATE = 300

/** `calls` of the function make one step. Every node needs it once, or with `isOfReceivers` all but the sender. */
const steps = [
  { step: 'decoded', of: 'exactTransaction', isOfReceivers: true },
  { step: 'verified', of: 'transactionJob', isOfReceivers: true },
  { step: "hashed into a body's root", of: 'bodyLeaf' },
  { step: 'hashed into a short id', of: 'keyedHash' },
  { step: "followed by a lookup in the state's tree", of: 'getAccount' },
  { step: 'executed', of: '#credit', calls: 2 },
]

export const workPerTransaction: Bench = async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'trellis-work-'))
  const { nodes, committed } = await underLoad(
    RATE,
    async (network, events) => {
      await delay(LOAD_MS)
      const committed = transactionsIn(await mainChain(network, events))
      events.stop()
      // V8 writes the counts only at an orderly exit.
      await Promise.all(network.nodes.map(({ name }) => network.kill(name, 'SIGTERM')))
      return { nodes: network.nodes.length, committed }
    },
    { env: { NODE_V8_COVERAGE: folder.path } },
  )
  const scripts = await Array.fromAsync(
    await readdir(folder.path),
    async (file): Promise<Profiler.ScriptCoverage[]> =>
      JSON.parse(await readFile(join(folder.path, file), 'utf8')).result,
  )
  const functions = Map.groupBy(
    scripts.flat().flatMap(script => script.functions),
    it => it.functionName,
  )
  return steps.map(({ step, of, calls = 1, isOfReceivers }) => {
    const count = functions.get(of)?.reduce((sum, { ranges }) => sum + ranges[0]!.count, 0)
    if (!count) throw new Error(`no node called ${of}; if it has another name now, write that here`)
    const name = `a transaction among ${nodes} nodes is ${step}`
    return against(isOfReceivers ? nodes - 1 : nodes, { name, value: count / calls / committed, unit: 'times' })
  })
}
