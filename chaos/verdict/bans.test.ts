import { expect, test } from 'vitest'
import { judgeWith } from '../../test/fixtures/chaos/record-changes.ts'
import { healthyRun, times } from '../../test/fixtures/chaos/recorded-runs.ts'

const honest = healthyRun().testnet.nodes[1]!.peerId

test.each([
  ['an honest peer', honest, 'banned: sync-empty-answer', times.merged, 'failed'],
  ['a peer that is no node of the testnet', 'attacker', 'banned: message-flood', times.merged, 'passed'],
  ['an honest peer before the run', honest, 'banned: sync-empty-answer', times.steady - 1, 'passed'],
  ['an honest peer for its silence', honest, 'silent', times.merged, 'passed'],
])('a node drops %s', (_, peer, reason, at, expected) => {
  const { result, findings } = judgeWith(({ events }) => {
    events.push({
      node: 'a',
      event: { kind: 'peer', change: 'disconnected', direction: 'inbound', name: '', peer, reason, at },
    })
  })
  expect(result).toBe(expected)
  const value = expect.stringMatching(/^a dropped b .* after the last fault \(banned: sync-empty-answer\)$/)
  expect(findings.filter(({ id }) => id === 'bans')).toMatchObject(expected === 'failed' ? [{ value }] : [])
})
