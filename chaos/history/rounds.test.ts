import { expect, test } from 'vitest'
import type { RunRecord, Sample } from '../journal/record.ts'
import { nodesBehind } from '../model/chain/convergence.ts'
import { RoundLog } from './rounds.ts'

/** Each write is a block, and 20 come in a second. */
const heightAt = (ms: number): number => 100 + Math.floor(ms / 50)

test.each<[string, (at: number) => number, string[]]>([
  ['follows', heightAt, []],
  ['is two seconds late', at => heightAt(at - 2_000), ['b']],
  ['stands still', () => heightAt(0), ['b']],
])('a leader is faster than its interval, and a node that was polled earlier %s', (_, heightOfB, behind) => {
  const testnet = { blocks: 'leader', blockIntervalMs: 500, nodes: [{ name: 'a' }, { name: 'b' }] }
  const log = new RoundLog(testnet as unknown as RunRecord['testnet'])
  for (let round = 1; round <= 10; round++) {
    const sample = (node: string, at: number, height: (at: number) => number) =>
      ({ round, node, at, status: { head: { hash: `h${height(at)}`, height: height(at) } } }) as Sample
    log.add([sample('a', 500 * round, heightAt), sample('b', 500 * round - 400, heightOfB)])
  }
  expect(nodesBehind(log.rounds.at(-1)!)).toEqual(behind)
})
