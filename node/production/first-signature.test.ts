import { expect, test } from 'vitest'
import { expectedPeers, MISSING_PEERS_MS } from '../../api/control/wipe.ts'
import { testConfig } from '../../test/fixtures/node/stacks.ts'
import { maySign, PEER_PATIENCE_MS, type Situation, STANDSTILL_MS } from './first-signature.ts'

const level = { isCaughtUp: true, waitedMs: 0 }
const ahead = { isCaughtUp: false, waitedMs: 0 }
const unreached = { isCaughtUp: false, waitedMs: PEER_PATIENCE_MS }
const wiped: Situation = {
  hasSignedBefore: true,
  isSoleValidator: false,
  peers: [level],
  isHeadNew: false,
  headAgeMs: 0,
  completeMs: 0,
}
const standstill = { headAgeMs: STANDSTILL_MS, completeMs: STANDSTILL_MS }

test.each<[string, Partial<Situation>, boolean]>([
  ['a new validator signs with its first peer', { hasSignedBefore: false }, true],
  ['a new sole validator needs no peer', { hasSignedBefore: false, isSoleValidator: true, peers: [] }, true],
  [
    'an empty store is never enough to sign alone',
    { hasSignedBefore: false, peers: [], headAgeMs: MISSING_PEERS_MS },
    false,
  ],
  ['a new validator catches up with every peer', { hasSignedBefore: false, peers: [level, ahead] }, false],
  ['a false status does not stop it for long', { hasSignedBefore: false, peers: [level, unreached] }, true],
  ['a wiped validator does not sign on an old head', {}, false],
  ['it signs on a head that was made after its start', { isHeadNew: true }, true],
  ['but not while a peer is ahead', { isHeadNew: true, peers: [level, ahead] }, false],
  ['it waits while it is cut off with another wiped node', { headAgeMs: MISSING_PEERS_MS - 1 }, false],
  ['a wiped sole validator waits for its peers', { isSoleValidator: true, peers: [], headAgeMs: 60_000 }, false],
  ['it gives up on peers that stay away', { headAgeMs: MISSING_PEERS_MS }, true],
  ['it continues a chain that stands still at all expected peers', standstill, true],
  ['but not one that it cannot follow, as with a slow clock', { ...standstill, peers: [unreached] }, false],
  ['nor one that has just moved', { ...standstill, headAgeMs: 0 }, false],
])('%s', (_, changes, expected) => {
  expect(maySign({ ...wiped, ...changes })).toBe(expected)
})

test.each([
  { statics: 2, bootstraps: 0, validators: 9, expected: 2 },
  { statics: 0, bootstraps: 1, validators: 4, expected: 3 },
  { statics: 0, bootstraps: 1, validators: 100, expected: 8 },
  { statics: 0, bootstraps: 2, validators: 1, expected: 1 },
  { statics: 0, bootstraps: 0, validators: 1, expected: 0 },
])('expects $expected peers with $statics static ones, $bootstraps bootstrap nodes and $validators validators', row => {
  const { network, genesis } = testConfig({ index: 1 })
  const peers = (length: number) => Array.from({ length }, () => ({ name: '', peerId: '', addresses: [] }))
  const limits = { ...network.limits, outbound: 8 }
  const validators = Array.from({ length: row.validators }, () => genesis.validators[0]!)
  expect(expectedPeers({ static: peers(row.statics), bootstrap: peers(row.bootstraps), limits }, { validators })).toBe(
    row.expected,
  )
})
