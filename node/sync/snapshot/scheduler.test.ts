import { expect, test } from 'vitest'
import type { SnapshotPart } from './assembly.ts'
import {
  CHECKPOINT_WAIT_MS,
  MAX_SNAPSHOT_CERTIFICATES,
  MAX_SNAPSHOT_REQUESTS,
  SNAPSHOT_RETRY_MS,
  SNAPSHOT_STALL_MS,
  SnapshotScheduler,
} from './scheduler.ts'

const HOUR = 3_600_000
const tick = { kind: 'tick' } as const
const checkpoint = { kind: 'checkpoint' } as const
const part = (block: string): SnapshotPart => ({ kind: 'headers', block })
const status = (peer: string, finalized = 8) => ({ kind: 'status', peer, finalized }) as const
const request = (peer: string, wanted: SnapshotPart) => ({ kind: 'request', peer, part: wanted })

/** The first peer was asked for the checkpoint at time 0. */
function withPeers(...peers: string[]): SnapshotScheduler {
  const scheduler = new SnapshotScheduler(0, Number.POSITIVE_INFINITY)
  for (const peer of peers) scheduler.step(status(peer), 0)
  return scheduler
}

test('asks several peers at once, each for one part', () => {
  const peers = [...'abcdefghijkl']
  const effects = withPeers(...peers).step({ kind: 'verified', peer: 'a', next: peers.map(part) }, 1)
  expect(effects).toEqual(peers.slice(1, 1 + MAX_SNAPSHOT_REQUESTS).map((peer, at) => request(peer, part(peers[at]!))))
})

test('a liar costs one part, and is not asked again after it reconnects', () => {
  const scheduler = withPeers('honest', 'liar')
  scheduler.step({ kind: 'verified', peer: 'honest', next: [part('x'), part('y')] }, 1)
  expect(scheduler.step({ kind: 'refuted', peer: 'liar' }, 2)).toEqual([{ kind: 'punish', peer: 'liar' }])
  scheduler.step({ kind: 'gone', peer: 'liar' }, 3)
  expect(scheduler.step(status('liar'), 4)).toEqual([])
  expect(scheduler.step({ kind: 'verified', peer: 'honest', next: [] }, 5)).toEqual([request('honest', part('x'))])
  expect(scheduler.step({ kind: 'verified', peer: 'honest', next: [] }, 6)).toEqual([{ kind: 'install' }])
  expect(scheduler.step(tick, HOUR)).toEqual([])
})

test('retries a peer that did not serve, and gives up although it reconnects', () => {
  const scheduler = withPeers('a')
  expect(scheduler.step({ kind: 'unserved', peer: 'a' }, 0)).toEqual([])
  expect(scheduler.step(tick, SNAPSHOT_RETRY_MS)).toEqual([request('a', checkpoint)])
  for (const event of [{ kind: 'gone', peer: 'a' } as const, tick, status('a')])
    scheduler.step(event, SNAPSHOT_STALL_MS - 1)
  expect(scheduler.step(tick, SNAPSHOT_STALL_MS)).toEqual([{ kind: 'abandon', reason: 'no peer serves the snapshot' }])
})

test('takes the certificate of another peer when nobody serves the snapshot of the first', () => {
  const scheduler = withPeers('stale', 'honest')
  scheduler.step({ kind: 'verified', peer: 'stale', next: [part('old')] }, 0)
  scheduler.step({ kind: 'unserved', peer: 'honest' }, 0)
  const later = SNAPSHOT_STALL_MS
  expect(scheduler.step(tick, later)).toEqual([{ kind: 'restart' }, request('honest', checkpoint)])
  expect(scheduler.step({ kind: 'verified', peer: 'honest', next: [] }, later)).toEqual([{ kind: 'install' }])
})

test('gives up after a few stale certificates', () => {
  const scheduler = withPeers(...'abcdefgh')
  let peer = 'a'
  for (let tried = 1; tried <= MAX_SNAPSHOT_CERTIFICATES; tried++) {
    scheduler.step({ kind: 'verified', peer, next: [part('old')] }, (tried - 1) * SNAPSHOT_STALL_MS)
    const last = scheduler.step(tick, tried * SNAPSHOT_STALL_MS).at(-1)!
    expect(last.kind).toBe(tried < MAX_SNAPSHOT_CERTIFICATES ? 'request' : 'abandon')
    if (last.kind === 'request') peer = last.peer
  }
})

test('gives up soon after its first peer when none has a checkpoint', () => {
  const scheduler = withPeers()
  expect(scheduler.step(status('new', 0), HOUR)).toEqual([])
  expect(scheduler.step(tick, HOUR + CHECKPOINT_WAIT_MS)).toMatchObject([{ kind: 'abandon' }])
})

test('continues after a long time without peers, unless it has a limit for that', () => {
  const scheduler = withPeers('a')
  scheduler.step({ kind: 'gone', peer: 'a' }, 1)
  scheduler.step({ kind: 'unserved', peer: 'a' }, 1)
  expect(scheduler.step(tick, HOUR)).toEqual([])
  expect(scheduler.step(status('b'), HOUR)).toEqual([request('b', checkpoint)])
  expect(new SnapshotScheduler(0, HOUR).step(tick, HOUR)).toEqual([
    { kind: 'abandon', reason: 'the node has no peers' },
  ])
})
