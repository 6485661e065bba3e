// A node takes up the latency of nodes that came after it, while it runs.
// @module-tag full
import { readFileSync, renameSync, writeFileSync } from 'node:fs'
import { afterEach, expect, it } from 'vitest'
import type { NodeConfig } from '../../api/configs/node-config.ts'
import type { PeerStatus } from '../../api/observing/observation.ts'
import { Network, until, untilAgreed } from '../support/network.ts'

const oneWayMs = 150
const testnet = `
apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: roster }
spec:
  chain: { blockInterval: 200ms }
  network:
    topology: { shape: full }
    regions: [{ name: east }, { name: west }]
    links: [{ from: east, to: west, delay: ${oneWayMs}ms }]
  groups:
    - { name: miner, role: miner, region: east }
    - { name: late, role: miner, region: west }
`
/** More than one end alone imposes. The reported round trip lags behind the measured one. */
const bothWaysMs = 1.5 * oneWayMs
/** Files are looked at every 10 s, and round trips are measured now and then. */
const withinMs = 45_000

let network: Network
afterEach(() => network?.stop())

it('a running node applies a changed roster and ignores an invalid one, and a new miner follows its chain', async () => {
  // As if the second node had come later: it knows the first, which does not know it, and it is not in the genesis.
  const alone = (config: NodeConfig): NodeConfig => ({
    ...config,
    genesis: { ...config.genesis, validators: config.genesis.validators.slice(0, 1) },
    roster: config.roster.filter(({ name }) => name === 'miner-0'),
  })
  network = await Network.create(testnet, { layered: true, configure: alone })
  await network.start()
  const [shared] = network.node('miner-0').files
  const write = (text: string): void => {
    writeFileSync(`${shared}.new`, text)
    renameSync(`${shared}.new`, shared!)
  }
  const roundTrip = async (): Promise<number | null> => {
    const { host, http } = network.node('miner-0').config.listen
    const { peers } = (await (await fetch(`http://${host}:${http}/v1/peers`)).json()) as { peers: PeerStatus[] }
    return peers.find(({ name }) => name === 'late-0')?.latencyMs ?? null
  }
  const log = () => network.log('miner-0')
  // The first round trips also contain the work of starting.
  await until('one end imposes it', withinMs, async () => ((await roundTrip()) ?? bothWaysMs) < bothWaysMs, 100, log)

  const whole = JSON.parse(readFileSync(shared!, 'utf8')) as NodeConfig
  const roster = network.expanded.nodes.map(({ name, peerId, region }) => ({ name, peerId, region }))
  write(JSON.stringify({ ...whole, roster }))
  // On a busy machine a round trip can be long before the change.
  await until('the change is logged', withinMs, async () => (await log()).includes('roster changed'), 100, log)
  await until('both ends impose it', withinMs, async () => ((await roundTrip()) ?? 0) >= bothWaysMs, 100, log)

  write('{ "roster": ')
  await until(
    'the error is logged',
    withinMs,
    async () => (await log()).includes('the changed roster cannot be read'),
    100,
    log,
  )
  expect(await log()).toContain('is not JSON')
  expect(await roundTrip()).toBeGreaterThanOrEqual(bothWaysMs)
  await untilAgreed(network, 10, withinMs)
  expect((await network.status('late-0')).finalized.height).toBeGreaterThan(0)
})
