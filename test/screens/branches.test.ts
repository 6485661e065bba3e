// The page, `watch`, the report, the progress lines and the metric of the partition map get the same recorded runs, each at its
// own moments. All must show the winner that the record has, under one name. records/README.md says how the runs were made.

import { describe, expect, test } from 'vitest'
import { ancestry, headOfChain } from '../../chaos/history/chain/blocks.ts'
import type { RunHistory } from '../../chaos/history/history.ts'
import type { RunRound } from '../../chaos/history/rounds.ts'
import { branchHistory } from '../../chaos/model/chain/branch-history.ts'
import { BranchNames } from '../../chaos/model/chain/branches.ts'
import { verdictHtml } from '../../chaos/report/html/page.ts'
import { judge } from '../../chaos/verdict/judge.ts'
import { progressLine } from '../../cli/views/chaos-progress.ts'
import { seenTestnet } from '../../local/supervisor/outside-view.ts'
import { update } from '../../sdk/watch/state.ts'
import { testnetSamples } from '../../testnet/state/outside-view.ts'
import { initialState } from '../../tui/model/state.ts'
import { type ChainSample, withSample } from '../../web/model/chains.ts'
import { screenLines } from '../fixtures/dashboard-screen.ts'
import { answersOf, picturesOf, readRecord, storedTestnet } from './replay.ts'

/** The name of each node's branch. */
type Names = Record<string, string | undefined>
interface Shown {
  /** At the end of the partition. */
  readonly apart: Names
  /** At the end of the run. */
  readonly merged: Names
}

const lastApart = ({ rounds, faults }: RunHistory): RunRound => rounds.findLast(({ at }) => at < faults!.to - 500)!
const namesOf = ({ names }: RunHistory, read: (node: string) => string | undefined): Names =>
  Object.fromEntries(names.map(node => [node, read(node)]))

/** Every so many rounds from a share of the partition on, and the two rounds that are compared. */
function sampled(run: RunHistory, every: number, share?: number): RunRound[] {
  const { rounds, faults } = run
  const from = share === undefined ? 0 : faults!.from + share * (faults!.to - faults!.from)
  const compared = [lastApart(run), rounds.at(-1)]
  return rounds.filter((round, index) => compared.includes(round) || (round.at >= from && index % every === 0))
}

function shownBy<T>(run: RunHistory, rounds: RunRound[], all: T[], read: (of: T, node: string) => string | undefined) {
  const at = (index: number): Names => namesOf(run, node => read(all.at(index)!, node))
  return { apart: at(rounds.indexOf(lastApart(run))), merged: at(-1) }
}

/** The record's own answer, from the parents of its blocks and the reorgs that nodes reported. */
function truthOf(run: RunHistory): Shown & { readonly losers: string[] } {
  const chains = new Map(
    lastApart(run).views.map(view => [
      view.name,
      ancestry(run, headOfChain(view))
        .map(({ hash }) => hash)
        .reverse(),
    ]),
  )
  const firstOwn = (own: string[], other: string[]): number => own.findIndex(hash => !other.includes(hash))
  const apart = namesOf(run, node => {
    const own = chains.get(node)!
    const rivals = [...chains.values()].filter(other => other.filter(hash => !own.includes(hash)).length > 2)
    const first = own[Math.max(...rivals.map(other => firstOwn(own, other)))]
    return first?.replace(/^0+/, '').slice(0, 4) ?? 'trunk'
  })
  const reverted = run.events('reorg').filter(({ event }) => event.depth > 2 && event.at > run.faults!.to - 500)
  const losers = run.names.filter(node => reverted.some(entry => entry.node === node))
  const winner = apart[run.names.find(node => !losers.includes(node))!]
  return { apart, merged: namesOf(run, () => winner), losers }
}

describe.each([
  ['a tie in members', 'records/tie.json.gz', 3, 2],
  ['the smaller side wins', 'records/smaller-wins.json.gz', 4, 2],
  ['three sides', 'records/three-sides.json.gz', 4, 3],
  ['a DAG', 'records/dag.json.gz', 2, 2],
  ['CometBFT, which halts', '../clients/records/cometbft-halves.json.gz', 0, 1],
])('%s', (_, file, loserCount, branchCount) => {
  const run = readRecord(file)
  const { losers, ...truth } = truthOf(run)
  const winner = truth.merged[run.names[0]!]!

  test('is what the record has', () => {
    expect(losers).toHaveLength(loserCount)
    expect(new Set(Object.values(truth.apart)).size).toBe(branchCount)
  })

  test('the page, opened late', () => {
    const rounds = sampled(run, 1, 0.6)
    const history = picturesOf(run, rounds).reduce<ChainSample[]>(withSample, [])
    expect(shownBy(run, rounds, history, ({ nodes }, node) => nodes.get(node))).toEqual(truth)
    const { runs } = branchHistory(history)
    const hatched = run.names.filter(node => runs.get(node)!.some(({ branch }) => branch?.fate === 'abandoned'))
    expect(hatched).toEqual(losers)
  })

  test('watch, with few recent blocks', () => {
    const rounds = sampled(run, 2)
    let state = initialState('', true, run.record.testnet.name)
    const texts = picturesOf(run, rounds, 8).map(picture => {
      state = update(state, { kind: 'testnet', picture })
      return screenLines(state, 80, 30, picture.at).join('\n')
    })
    const inTable = (text: string, node: string) => new RegExp(` ${node} +● ready .*? (\\w+) +\\w{8} `).exec(text)?.[1]
    expect(shownBy(run, rounds, texts, inTable)).toEqual(truth)
    expect(/; branch (\w+) won/.exec(texts.at(-1)!)?.[1] ?? 'trunk').toBe(winner)
  })

  test('the metric, scraped rarely', () => {
    const rounds = sampled(run, 23)
    const names = new BranchNames()
    const scrapes = rounds.map(round => testnetSamples(seenTestnet(storedTestnet(run), answersOf(round), names)))
    const inPanel = (samples: (typeof scrapes)[number], node: string) => {
      const { value } = samples.find(
        ({ name, labels }) => name === 'trellis_testnet_node_branch' && labels.node === node,
      )!
      return value === 1 ? 'trunk' : value.toString(16)
    }
    expect(shownBy(run, rounds, scrapes, inPanel)).toEqual(truth)
  })

  test('the progress lines', () => {
    const rounds = sampled(run, 1)
    const names = new BranchNames()
    const { sides, targets, fault: name } = run.record.windows[0]!
    const lines = rounds.map(({ at, views, silent }) => {
      const faults = [{ name, state: at < run.faults!.to ? 'active' : 'over', until: null, targets, sides } as const]
      const rest = { message: '', until: null, notes: [] }
      return progressLine({ phase: 'heal', heads: names.of(views), views, silent, faults, ...rest }, at)
    })
    const inLine = (line: string, node: string) => {
      const part = line.split(' | ').find(text => text.includes(node)) ?? line
      return /branch (\w+)/.exec(part)?.[1] ?? 'trunk'
    }
    expect(shownBy(run, rounds, lines, inLine)).toEqual(truth)
  })

  test('the report', () => {
    const html = verdictHtml(run.record, judge(run.record))
    const bars = [...html.matchAll(/<title>([\w-]+): (?:branch )?(\w+)(?: \((\w+)\))?, [+−]/g)]
    const barsOf = (node: string) => bars.filter(([, name]) => name === node)
    for (const node of run.names) {
      const fate = winner === 'trunk' ? undefined : losers.includes(node) ? 'abandoned' : 'won'
      expect(barsOf(node).map(bar => bar.slice(2))).toContainEqual([truth.apart[node], fate])
    }
    expect(namesOf(run, node => barsOf(node).at(-1)![2])).toEqual(truth.merged)
  })
})
