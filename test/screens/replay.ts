// Replays a recorded run as the answers that nodes gave, for the screens that watch a testnet live.

import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import type { NodeStatus } from '../../api/observing/observation.ts'
import { historyOf } from '../../chaos/faults/history-of.ts'
import { lastRound } from '../../chaos/history/chain/consensus-rounds.ts'
import type { RunHistory } from '../../chaos/history/history.ts'
import type { RunRound } from '../../chaos/history/rounds.ts'
import { parseRunRecord } from '../../chaos/journal/record-file.ts'
import { BranchNames } from '../../chaos/model/chain/branches.ts'
import type { TestnetRecord } from '../../local/state/record.ts'
import { summarizeTestnet } from '../../sdk/model/testnet-summary.ts'
import { ChainFollower } from '../../sdk/watch/chain-progress.ts'
import type { TestnetPicture, WatchedExperiment } from '../../sdk/watch/picture.ts'
import { localConditions, type Observation } from '../../testnet/state/convergence.ts'
import { node } from '../fixtures/watched-testnet.ts'

/** `file`: relative to this folder. */
export const readRecord = (file: string): RunHistory =>
  historyOf(parseRunRecord(gunzipSync(readFileSync(new URL(file, import.meta.url))).toString()))

/** Returns what a supervisor would store about the testnet, as far as the screens read it. */
export function storedTestnet({ record: { testnet }, began }: RunHistory): TestnetRecord {
  const { name, nodes, blockIntervalMs, checkpointInterval } = testnet
  return {
    name,
    phase: 'running',
    createdAt: began,
    chain: { blockIntervalMs, checkpointInterval },
    nodes: nodes.map(({ name, group }) => ({ name, group, state: 'ready', restarts: 0 })),
  } as unknown as TestnetRecord
}

/** Returns the answers of a round, each with at most `window` recent blocks. */
export function answersOf({ at, views, silent, digests }: RunRound, window = 64): Observation {
  const statuses = views.map(({ name, height, recent }) => {
    const { head, finalized, peers = 1 } = digests.get(name)!
    const blocks = recent.slice(0, window).map((hash, depth) => ({ hash, height: height - depth }))
    const status = { name, now: at, head: { ...head, timestamp: at }, finalized, recent: blocks }
    return [name, { ...status, peers: { inbound: 0, outbound: peers } } as unknown as NodeStatus] as const
  })
  return { at, nodes: new Map([...statuses, ...silent.map(name => [name, null] as const)]) }
}

/** Returns the pictures that the feed of one dashboard or page makes of these rounds. */
export function picturesOf(run: RunHistory, rounds: readonly RunRound[], window?: number): TestnetPicture[] {
  const record = storedTestnet(run)
  const names = new BranchNames()
  return rounds.map(round => {
    const answers = answersOf(round, window)
    const { at, digests } = round
    const summary = summarizeTestnet({ name: record.name, folder: '', record, standing: 'running' }, answers, at, names)
    const nodes = run.record.testnet.nodes.map(({ name, region, role }) => {
      const { head, finalized } = digests.get(name) ?? {}
      const heights = { height: head?.height ?? null, finalized: finalized?.height ?? null }
      return node(name, { region, role, head: head?.hash ?? null, ...heights })
    })
    return { at, nodes, experiments: [], report: { ...summary, conditions: localConditions(answers, record.chain) } }
  })
}

/** Returns the pictures of all rounds with the run's first fault, the ages of the heads, the consensus rounds, and the `progress`. */
export function followedPictures(run: RunHistory): TestnetPicture[] {
  const { record, faults, rounds } = run
  const { fault: name, sides: members, targets } = record.windows[0]!
  const follower = new ChainFollower(record.testnet)
  const samples = Map.groupBy(record.samples, ({ node }) => node)
  const firstSeen = new Map<string | null, number>()
  return picturesOf(run, rounds).map(picture => {
    const { at } = picture
    const state = at < faults!.from ? 'waiting' : at < faults!.to ? 'active' : 'over'
    const fault = {
      name,
      state,
      until: null,
      targets: targets.length,
      sides: members.map(side => side.length),
      members,
    }
    const about = { name, testnet: record.testnet.name, phase: 'fault', message: '', startedAt: null }
    const experiment: WatchedExperiment = { ...about, over: false, faults: [fault], verdict: [], timeline: [] }
    const nodes = picture.nodes.map(node => {
      const consensus = lastRound(samples.get(node.name)!.filter(sample => sample.at <= at))
      return { ...node, headAgeMs: at - firstSeen.getOrInsert(node.head, at), ...(consensus && { consensus }) }
    })
    return follower.withProgress({ ...picture, nodes, experiments: [experiment] })
  })
}
