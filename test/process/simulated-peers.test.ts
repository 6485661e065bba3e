// How our nodes find and keep their peers, in virtual time.
// @module-tag full
// @module-tag untimed

import { describe, expect, test } from 'vitest'
import { stacks } from '../../api/testnet/stacks.ts'
import { RELAY_REST_MS } from '../../node/peers/relay-table.ts'
import { costMs } from '../../sim/costs.ts'
import { experimentYaml, testnetYaml } from '../local/command-line.ts'
import { findingIn } from '../support/findings.ts'
import { passingRun, simulate } from '../support/simulated-run.ts'

describe('more nodes than the bootstrap nodes have slots for', () => {
  const JOINING = 10

  const testnet = (stack: string) => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: crowded }
spec:
  chain: { blockInterval: 2s, finality: { checkpointInterval: 2 } }
  network: { stack: ${stack}, limits: { outbound: 3 }, links: [{ delay: 50ms }] }
  groups:
    - { name: boot, role: bootstrap, count: 2, network: { limits: { inbound: 2 } } }
    - { name: miner, role: miner, count: 4 }
    - { name: full, role: full, count: ${JOINING - 4} }
`
  const fault = '{ name: early, duration: 10s, select: { names: [full-0] }, clock: { ahead: 1s } }'

  test.each(stacks)('on %s all nodes join through full bootstrap nodes, and then rarely return', async stack => {
    const { record } = await passingRun(experimentYaml('crowded', fault), testnet(stack))
    const visits = record.events.flatMap(({ node, event }) =>
      event.kind === 'peer' && event.change === 'connected' && event.name.startsWith('boot-')
        ? { node, at: event.at }
        : [],
    )
    const visitors = new Set(visits.map(({ node }) => node).filter(name => !name.startsWith('boot-')))
    expect(visitors.size).toBe(JOINING)
    // Nodes that took a visit for a lost connection came back a dozen times each.
    expect(visits.filter(({ at }) => at > record.windows[0]!.endedAt!).length).toBeLessThan(JOINING)
  })

  test('a node that joins during a partition is cut too, and the verdict says so', async () => {
    const growing = `${testnetYaml('growing', { miner: 3 }, '{ blockInterval: 500ms, finality: { checkpointInterval: 4 } }')}
    - { name: late, role: full, count: 2, joins: { height: 40 } }`
    const split = '{ name: split, when: { height: 36 }, duration: 15s, partition: { shape: halves } }'
    const { verdict } = await passingRun(
      experimentYaml('growing', split),
      growing.replace('network: {', 'network: { stack: websocket,'),
    )
    expect(findingIn(verdict, 'healed').value).toMatch(/late-0 joined, and had caught up after .* late-1 joined/)
  })
})

describe('work that takes virtual time', () => {
  const DIALLERS = 12

  const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: rush }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 2 } }
  network: { stack: websocket, limits: { outbound: 1 } }
  groups: [{ name: boot, role: bootstrap }, { name: miner, role: miner, count: 2 }, { name: full, role: full, count: ${DIALLERS - 2} }]
`
  const fault = '{ name: early, duration: 3s, select: { names: [full-0] }, clock: { ahead: 1s } }'

  test('a node that all others dial at once finishes the last handshake only after the work of all', async () => {
    const { record } = await passingRun(experimentYaml('rush', fault), testnet)
    const startedAt = record.samples.find(({ node, status }) => node === 'boot-0' && status)!.status!.startedAt
    const accepted = record.events.flatMap(({ node, event }) =>
      node === 'boot-0' && event.kind === 'peer' && event.direction === 'inbound' ? [event.at - startedAt] : [],
    )
    expect(accepted).toHaveLength(DIALLERS)
    expect(accepted.at(-1)).toBeGreaterThanOrEqual((DIALLERS - 1) * costMs.connection)
  })
})

describe('four of five nodes behind NAT', () => {
  const testnet = (stack: string) => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: nat }
spec:
  network: { stack: ${stack} }
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  groups:
    - { name: boot, role: bootstrap }
    - { name: home, role: miner, count: 4, reachable: false }
`
  // The second fault leaves the relay connected to both sides. The runner does not wait for peers to reconnect, so it observes longer.
  const experiment = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: cuts }
spec:
  testnet: nat
  faults:
    - { name: halves, duration: 8s, partition: { shape: halves } }
    - { name: link, at: 16s, duration: 12s, select: { names: [home-0, home-1] }, partition: { shape: halves } }
  heal: { observe: 30s }
`

  test.each(stacks)('with the stack %s partitions heal, and no relay connects peers across a cut', async stack => {
    const { record } = await passingRun(experiment, testnet(stack))
    const { events, windows, phases } = record
    const { peerId } = record.testnet.nodes.find(({ name }) => name === 'home-1')!
    const { injectedAt: begin, liftedAt: end } = windows.find(({ fault }) => fault === 'link')!
    const changes = (from: number, to: number) =>
      events.flatMap(({ node, event }) =>
        node === 'home-0' && event.kind === 'peer' && event.peer === peerId && from <= event.at && event.at < to
          ? event.change
          : [],
      )
    // In virtual time: the first punch succeeds, and no relay has to be asked again.
    expect(changes(0, phases[0]!.at + RELAY_REST_MS)).toContain('connected')
    expect(changes(begin!, end!)).toEqual(['disconnected'])
    expect(changes(end!, Number.POSITIVE_INFINITY).at(-1)).toBe('connected')
  })
})

describe('a source of load', () => {
  const RATE = 30
  const CUT_SECONDS = 20

  const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: loaded }
spec:
  network: { stack: websocket, topology: { shape: full } }
  load: { rate: ${RATE} }
  groups: [{ name: miner, role: miner, count: 2 }, { name: load, role: load }]
`
  const experiment = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: isolate-load }
spec:
  testnet: loaded
  faults:
    - { name: cut, duration: ${CUT_SECONDS}s, select: { names: [load-0] }, partition: { shape: isolate } }
  heal: { observe: 25s }
`

  test('the load goes on after a cut that lost more of it than a new peer fetches', async () => {
    const { samples } = (await simulate(experiment, testnet)).record
    const pools = samples.flatMap(({ node, status }) => (node === 'load-0' ? (status?.pool ?? []) : []))
    expect(Math.max(...pools)).toBeGreaterThan((RATE * CUT_SECONDS) / 2)
    expect(Math.min(...pools.slice(-20))).toBeLessThan((RATE * CUT_SECONDS) / 4)
  })
})

describe('answers that finality overtakes', () => {
  const testnet = `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: re13 }
spec:
  chain: { consensus: dag, blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network: { stack: kademlia }
  defaults: { logLevel: debug }
  seed: wide
  groups: [{ name: boot, role: bootstrap }, { name: validator, role: miner, count: 3 }]
`
  // Finality stands still for long, and then prunes many branches that the nodes are still fetching.
  const experiment = `apiVersion: trellis.dev/v1alpha1
kind: ChaosExperiment
metadata: { name: long }
spec:
  testnet: re13
  faults:
    - { name: apart, duration: 15s, select: { groups: [validator] }, partition: { shape: isolate, each: alone } }
    - { name: slow, at: 15s, duration: 3m, select: { groups: [validator] }, latency: { delay: 1s } }
  heal: { within: 60s }
`

  test('on kademlia no honest peer on a slow link is penalised', async () => {
    const { log } = await passingRun(experiment, testnet)
    expect(log.match(/.*("misbehaviour"|score too low).*/g)).toBeNull()
  })
})

describe('the smallest experiments that have broken our node', () => {
  const testnet = (network: string): string => `apiVersion: trellis.dev/v1alpha1
kind: Testnet
metadata: { name: explore }
spec:
  chain: { blockInterval: 500ms, finality: { checkpointInterval: 4 } }
  network: ${network}
  groups:
    - { name: boot, role: bootstrap }
    - { name: miner, role: miner, count: 4 }
    - { name: twin, role: twin, twinOf: miner }
`

  test('a bootstrap node that dies again and again is not taken for a full one', async () => {
    const boot = 'duration: 1s, select: { names: [boot-0] }'
    const faults = [
      `{ name: first, ${boot}, kill: {} }`,
      `{ name: second, at: 3500ms, ${boot}, kill: {} }`,
      `{ name: third, at: 7s, ${boot}, kill: { wipe: true } }`,
    ]
    const experiment = experimentYaml('explore', faults.join('\n    - '))
    await passingRun(experiment, testnet('{ stack: websocket, limits: { outbound: 1 } }'), '1')
  })

  test('a node notices damage to a table that it has written just before', async () => {
    const faults = [
      '{ name: kill-1, duration: 66s, select: { names: [miner-0, miner-2, miner-3] }, kill: {} }',
      '{ name: damage-3, at: 104.2s, duration: 4.5s, select: { names: [miner-3] }, disk: { damage: { file: "*.*", how: flip, at: 0% } } }',
    ]
    const experiment = `${experimentYaml('explore', faults.join('\n    - ')).replace('cut', 'drawn')}  heal: { within: 60s }\n`
    await passingRun(experiment, `${testnet('{ stack: websocket }')}  seed: r-63\n`)
  })
})
