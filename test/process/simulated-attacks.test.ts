// The cheapest examples of examples/attacks in virtual time: each succeeds without one defence, and fails with it.
// node/peers/eclipse.test.ts tests each defence against an eclipse alone.
// @module-tag full
// @module-tag untimed

import { expect, test } from 'vitest'
import type { Defences } from '../../api/control/attack.ts'
import { verdictHtml } from '../../chaos/report/html/page.ts'
import { figureOf } from '../../chaos/report/outcome.ts'
import { findingIn, linesOfFinding } from '../support/findings.ts'
import { attackDocuments, noDefences } from '../support/simulated-attack.ts'
import { simulate } from '../support/simulated-run.ts'

async function attack(...example: Parameters<typeof attackDocuments>) {
  const { record, verdict } = await simulate(...attackDocuments(...example))
  expect(findingIn(verdict, 'effect').passed).toBe(true)
  const finding = findingIn(verdict, 'attack')
  const hasLateBlocks = /only \d+ of \d+ deliveries/.test(linesOfFinding(finding))
  return { ...finding, hasLateBlocks, report: verdictHtml(record, verdict) }
}

test.each([true, false])('free transactions leave blocks in time, with freeRelayLimit: %s', async isOn => {
  const { passed, hasLateBlocks, report } = await attack('free-transactions', { defences: { freeRelayLimit: isOn } })
  expect([passed, hasLateBlocks]).toEqual([isOn, !isOn])
  expect(report).toMatch(/deliveries in time<\/dt>\s*<dd>\d+ of \d+/)
})

test.each([true, false])('half-open connections let a node join, with handshakeShares: %s', async isOn => {
  const { passed, figures } = await attack('half-open', { defences: { handshakeShares: isOn } })
  expect([passed, figures.waitedMs! <= 5_000]).toEqual([isOn, isOn])
})

test.each([true, false])('false answers to offers leave blocks in time, with eagerGossip: %s', async isOn => {
  const { passed, hasLateBlocks } = await attack('always-new', { defences: { eagerGossip: isOn } })
  expect([passed, hasLateBlocks]).toEqual([isOn, !isOn])
})

test.each<[string, Defences, string, number, number]>([
  ['succeeds without defences', noDefences, 'failed', 20_000, 30_000],
  // The search begins after 10 s of silence. The full bootstrap node may turn two scouts away; the third is due in 7 s.
  ['is ended by the search for other peers', { ...noDefences, partitionSearch: true }, 'passed', 5_000, 20_000],
  ['fails with all defences', {}, 'passed', 0, 3_000],
])('an eclipse %s', async (_, defences, result, leastMs, mostMs) => {
  const { verdict } = await simulate(...attackDocuments('eclipse', { defences }), 'scarce-slots-1')
  expect(verdict.result, verdict.reason).toBe(result)
  const offChainMs = figureOf(verdict, 'attack', 'offChainMs')
  expect(offChainMs).toBeGreaterThanOrEqual(leastMs)
  expect(offChainMs).toBeLessThanOrEqual(mostMs)
})
