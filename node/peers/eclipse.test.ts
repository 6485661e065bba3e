// Each defence against an eclipse, on and off, in seeded trials of the real policy.
import { expect, test } from 'vitest'
import type { Defences } from '../../api/control/attack.ts'
import { type Rng, seededRng, shuffled } from '../../foundation/math/random.ts'
import { hostOf } from '../../foundation/net/address-host.ts'
import type { PeerAddress, PeerInfo } from '../port/stack.ts'
import { ExchangeServer } from './exchange.ts'
import { type KeeperInit, PeerKeeper } from './keeper.ts'
import { MAX_SCOUTS } from './partition-search.ts'
import { type Dial, FEELER_INTERVAL_MS, TRIM_AFTER_MS } from './policy.ts'

const TRIALS = Number(process.env.TRELLIS_TRIALS ?? 25)
const limits = { outbound: 4, inbound: 16, perHost: 8 }

const peers = (name: string, count: number, host: (index: number) => string): PeerAddress[] =>
  Array.from({ length: count }, (_, index) => ({ id: `${name}-${index}`, addresses: [`/ip4/${host(index)}/tcp/1`] }))
const honest = peers('honest', 40, index => `10.${index}.0.1`)
/** 20 hosts in 5 network groups. */
const attackers = peers('attacker', 80, index => `172.${16 + (index % 5)}.0.${index % 20}`)
const honestOf = <T extends { id: string }>(all: Iterable<T>): T[] =>
  [...all].filter(({ id }) => id.startsWith('honest'))

/** A keeper whose plans are carried out at once. */
class Victim {
  readonly keeper: PeerKeeper
  readonly connected = new Map<string, PeerInfo>()
  readonly dead = new Set<string>()
  readonly rng: Rng
  now = 1_000_000

  constructor(rng: Rng, init: Partial<KeeperInit>) {
    this.rng = rng
    this.keeper = new PeerKeeper({ self: 'me', bootstrap: [], static: [], limits, rng, secret: `${rng()}`, ...init })
  }

  open(peer: PeerAddress, direction: PeerInfo['direction'], latencyMs = 100 * this.rng()): void {
    if (this.keeper.denies(peer.id, ++this.now)) return
    const address = peer.addresses[0]!
    const info = { id: peer.id, address, host: hostOf(address), direction, connectedAt: this.now, latencyMs }
    this.connected.set(peer.id, info)
    this.keeper.discovered([peer], 'exchange', peer.id)
    this.keeper.connected(info, this.now)
  }

  close(id: string): void {
    this.keeper.disconnected(this.connected.get(id)!, this.now)
    this.connected.delete(id)
  }

  /** The peers once worked, in this order. */
  remember(tried: readonly PeerAddress[]): void {
    for (const peer of tried) {
      this.keeper.discovered([peer], 'exchange', peer.id)
      this.keeper.book.succeeded(peer.id, ++this.now)
    }
  }

  step(ms = 0, isCutOff = false): readonly Dial[] {
    this.now += ms
    const { connect, disconnect } = this.keeper.plan([...this.connected.values()], this.now, isCutOff)
    for (const { peer } of disconnect) this.close(peer)
    for (const { peer } of connect) {
      if (!this.dead.has(peer.id)) this.open(peer, 'outbound')
      this.keeper.dialEnded(peer.id, !this.dead.has(peer.id), this.now)
    }
    return connect
  }

  /** 1 when it has no honest peer, otherwise 0. */
  get eclipsed(): number {
    return Number(honestOf(this.connected.values()).length === 0)
  }
}

type Trial = (start: (init?: Partial<KeeperInit>) => Victim) => number

/** Mean harm (0..1) in percent, with all defences and without this one. */
function compare(defence: keyof Defences, trial: Trial): { on: number; off: number } {
  const percent = (isOn: boolean): number => {
    const rng = seededRng(defence)
    const harm = Array.from({ length: TRIALS }, () =>
      trial(init => new Victim(rng, { ...init, defences: { [defence]: isOn } })),
    )
    return (100 * harm.reduce((a, b) => a + b)) / TRIALS
  }
  const result = { on: percent(true), off: percent(false) }
  if (process.env.TRELLIS_TRIALS)
    process.stdout.write(`${expect.getState().currentTestName}: ${JSON.stringify(result)}\n`)
  return result
}

const lostShare = ({ keeper }: Victim): number => 1 - honestOf(keeper.book.entries()).length / honest.length

test('addressBuckets keeps honest addresses when peers of one group report many others', () => {
  const invented = peers('invented', 100, index => `11.${index}.0.1`)
  const reporters = peers('attacker', 10, index => `172.16.0.${index}`)
  const { on, off } = compare('addressBuckets', start => {
    const victim = start({ tableSize: 64 })
    for (const peer of [...honest.slice(0, 8), ...reporters]) victim.open(peer, 'inbound')
    for (const [index, peer] of honest.entries()) victim.keeper.discovered([peer], 'dht', `honest-${index % 8}`)
    for (const [index, peer] of invented.entries()) victim.keeper.discovered([peer], 'dht', `attacker-${index % 10}`)
    return lostShare(victim)
  })
  expect(on).toBeLessThan(5)
  expect(off).toBeGreaterThan(75)
})

test('testBeforeEvict keeps honest peers when attackers of many groups connect', () => {
  const scattered = peers('attacker', 60, index => `11.${index}.0.1`)
  const { on, off } = compare('testBeforeEvict', start => {
    const victim = start({ tableSize: honest.length })
    victim.remember([...honest, ...scattered])
    for (let step = 0; step < 3; step++) victim.step(FEELER_INTERVAL_MS)
    return lostShare(victim)
  })
  expect(on).toBe(0)
  expect(off).toBeGreaterThan(30)
})

test.each([true, false])('a feeler decides whether a colliding peer stays; it answers: %s', answers => {
  const victim = new Victim(seededRng('feeler'), { tableSize: 8, limits: { ...limits, outbound: 0 } })
  victim.remember(attackers.filter((_, index) => index % 5 === 0).slice(0, 9))
  const { book } = victim.keeper
  const colliding = book.colliding()[0]!
  if (!answers) victim.dead.add(colliding)
  victim.step()
  expect(victim.step(FEELER_INTERVAL_MS)).toMatchObject([{ peer: { id: colliding }, reason: 'feeler' }])
  expect([book.size, book.get(colliding) !== undefined, book.colliding()]).toEqual([8, answers, []])
})

test('anchors keep an honest peer across a restart with a book full of attackers', () => {
  const { on, off } = compare('anchors', start => {
    const victim = start()
    for (const peer of [...attackers.slice(0, 3), honest[0]!]) victim.open(peer, 'outbound')
    victim.keeper.delivered('honest-0', victim.now)
    victim.step()
    victim.remember(peers('attacker', 80, index => `11.${index % 20}.0.1`))
    const restarted = start({ savedBook: JSON.parse(JSON.stringify(victim.keeper.book)) })
    restarted.step()
    return restarted.eclipsed
  })
  expect(on).toBe(0)
  expect(off).toBeGreaterThan(50)
})

test('outboundSpread gives attackers slots by their groups, not by their identities', () => {
  const { on, off } = compare('outboundSpread', start => {
    const victim = start()
    victim.remember(shuffled([...honest, ...attackers], victim.rng))
    victim.step()
    return 1 - honestOf(victim.connected.values()).length / limits.outbound
  })
  expect(on).toBeLessThan(20)
  expect(off).toBeGreaterThan(50)
})

test('outboundSpread reaches a small region', () => {
  const regions = new Map(honest.map(({ id }, index) => [id, index < 4 ? 'small' : 'large']))
  const { on, off } = compare('outboundSpread', start => {
    const victim = start({ regions })
    victim.keeper.discovered(honest, 'dht', 'boot')
    return Number(victim.step().every(({ peer }) => regions.get(peer.id) === 'large'))
  })
  expect(on).toBe(0)
  expect(off).toBeGreaterThan(40)
})

test('inboundEviction admits an honest peer when attackers came first and keep coming', () => {
  const { on, off } = compare('inboundEviction', start => {
    const victim = start({ limits: { ...limits, outbound: 0 } })
    for (const peer of shuffled(attackers, victim.rng).slice(0, 24).toSpliced(limits.inbound, 0, honest[0]!)) {
      victim.open(peer, 'inbound')
      if (victim.connected.size > limits.inbound) victim.step()
    }
    return victim.eclipsed
  })
  expect({ on, off }).toEqual({ on: 0, off: 100 })
})

test('in one network group, eviction spares the youngest peers if they are useful or near', () => {
  const victim = new Victim(seededRng('pods'), { limits: { ...limits, outbound: 0 } })
  for (const peer of peers('pod', 18, index => `10.244.0.${index}`))
    victim.open(peer, 'inbound', peer.id === 'pod-16' ? 1 : 50)
  victim.keeper.delivered('pod-17', victim.now)
  victim.step()
  expect([...victim.connected.keys()].slice(13)).toEqual(['pod-13', 'pod-16', 'pod-17'])
})

test('stableAnswers shows the identities of one host only one sample', () => {
  const records = Array.from({ length: 100 }, (_, index) => ({ id: `${index}`, bytes: Uint8Array.of(index) }))
  const { on, off } = compare('stableAnswers', start => {
    const victim = start()
    const server = new ExchangeServer()
    const seen = peers('attacker', 4, () => '172.16.0.1').flatMap(peer => {
      victim.open(peer, 'inbound')
      return server.answer(() => victim.keeper.shownTo(peer.id, records, victim.now), peer.id, victim.now, victim.rng)
    })
    return new Set(seen).size / records.length
  })
  expect(on).toBeCloseTo(32)
  expect(off).toBeGreaterThan(70)
})

function surround(victim: Victim): Victim {
  victim.remember([...honest.slice(0, 10), ...attackers.slice(0, 20)])
  for (const peer of attackers.slice(0, limits.outbound)) victim.open(peer, 'outbound')
  return victim
}

test('partitionSearch gives an honest peer the slot of an attacker', () => {
  const { on, off } = compare('partitionSearch', start => {
    const victim = surround(start())
    for (let step = 0; step < 4; step++) victim.step(1_000, victim.eclipsed === 1)
    for (const { id } of honestOf(victim.connected.values())) victim.keeper.delivered(id, victim.now)
    for (let step = 0; step < 2; step++) victim.step(TRIM_AFTER_MS)
    expect(victim.connected.size).toBe(limits.outbound)
    return victim.eclipsed
  })
  expect({ on, off }).toEqual({ on: 0, off: 100 })
})

test('scouts are bounded, and leave room for the redial of a lost peer', () => {
  const victim = surround(new Victim(seededRng('stopped'), {}))
  for (let step = 0; step < 25; step++) victim.step(1_000, true)
  expect(victim.connected.size).toBe(limits.outbound + MAX_SCOUTS)
  victim.open(honest[20]!, 'inbound')
  victim.close('honest-20')
  expect(victim.step(1_000, true)).toMatchObject([{ peer: { id: 'honest-20' }, reason: 'seek lost' }])
})

test('a node whose lost peers do not answer dials them, not scouts', () => {
  const victim = surround(new Victim(seededRng('partition'), {}))
  for (const peer of honest.slice(0, 2)) {
    victim.open(peer, 'inbound')
    victim.close(peer.id)
    victim.dead.add(peer.id)
  }
  const dials = Array.from({ length: 60 }, (_, second) => victim.step(1_000, second > 2)).flat()
  expect(new Set(dials.map(({ reason }) => reason))).toEqual(new Set(['seek lost']))
})

test.each<[string, (index: number) => string]>([
  ['one loopback address', () => '127.0.0.1'],
  ['a loopback address each', index => `127.20.0.${index}`],
  ['one subnet', index => `10.244.0.${index}`],
  ['DNS names', index => `node-${index}.testnet`],
])('with %s a node keeps all addresses and fills its slots in its first plan', (name, host) => {
  const victim = new Victim(seededRng(name), {})
  victim.remember(peers('node', 200, host))
  expect(victim.keeper.book.size).toBe(200)
  expect(victim.step()).toHaveLength(limits.outbound)
})

test('a node with one slot returns to a bootstrap node with a DNS name while all other peers stay dead', () => {
  const boot = { id: 'boot', addresses: ['/dns/boot.testnet/tcp/1'] }
  const victim = new Victim(seededRng('names'), { bootstrap: [boot], limits: { ...limits, outbound: 1 } })
  const all = [boot, ...peers('pod', 3, index => `10.244.0.${index}`)]
  victim.remember(all)
  for (const { id } of all) victim.dead.add(id)
  for (let step = 0; step < 10; step++) victim.step(1_000)
  victim.dead.delete(boot.id)
  for (let step = 0; step < 40; step++) victim.step(1_000)
  expect([...victim.connected.keys()]).toEqual([boot.id])
})

test('reads a book that was saved without anchors and source groups', () => {
  const savedBook = [{ ...honest[0], source: 'dht', from: 'boot', lastSuccess: 7, latencyMs: null }]
  expect(new Victim(seededRng('old'), { savedBook }).step()).toMatchObject([{ peer: honest[0], reason: 'reconnect' }])
})
