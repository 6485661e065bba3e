// What a flood from one peer costs a node: how many messages it takes, how long its event loop is held up, and how soon it answers again.
import { FLOOD_MS, FLOOD_PER_SECOND, floods } from '../support/flood.ts'
import { scrape } from '../support/metrics.ts'
import { Network, until } from '../support/network.ts'
import { Stranger } from '../support/stranger.ts'
import { type Bench, median, type Row } from './row.ts'

const VICTIM = 'miner-0'
const ROUNDS = 5
const testnet = `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: flooded }
spec:
  network: { topology: { shape: full } }
  chain: { blockInterval: 300ms, finality: { checkpointInterval: 4 } }
  groups:
    - { name: miner, role: miner, count: 2 }
`

export const floodBench: Bench = async () => {
  const network = await Network.create(testnet)
  const rows: Row[] = []
  let strangers = 0
  try {
    await network.start()
    await until('blocks', 20_000, async () => (await network.statuses()).every(({ head }) => head.height >= 4))
    for (const name of Object.keys(floods) as (keyof typeof floods)[]) {
      const rounds: Measured[] = []
      while (rounds.length < ROUNDS) rounds.push(await measure(network, name, strangers++))
      const row = (what: string, figure: keyof Measured, unit: string, limit?: number): Row => ({
        name: `${name}: ${what}`,
        value: median(rounds.map(round => round[figure])),
        unit,
        ...(limit && { aim: `< ${limit}` }),
        note: `median of ${ROUNDS}`,
      })
      rows.push(
        row('sent', 'sent', 'messages', name === 'forged votes' ? FLOOD_PER_SECOND : undefined),
        // A node that did nothing else would be held up for as long as the flood lasts.
        row('event loop lag, p99', 'lagMs', 'ms', FLOOD_MS),
        row('time to answer afterwards', 'answerMs', 'ms', 2_000),
      )
    }
  } finally {
    await network.stop()
  }
  return rows
}

type Measured = Readonly<Record<'sent' | 'lagMs' | 'answerMs', number>>

async function measure(network: Network, flood: keyof typeof floods, number: number): Promise<Measured> {
  /** Since the last call. The victim measures it, because this process is busy with flooding. */
  const readLagMs = async (): Promise<number> => {
    const metric = await scrape(network.node(VICTIM).client.endpoint.statusUrl)
    return 1_000 * metric('trellis_node_event_loop_lag_seconds', { quantile: '0.99' })
  }
  const peer = await Stranger.start(network, VICTIM, { number })
  await peer.meet()
  await readLagMs()
  const sent = await floods[flood](peer, network)
  await peer.stack.stop()
  const started = performance.now()
  const lagMs = await readLagMs()
  return { sent, lagMs, answerMs: performance.now() - started }
}
