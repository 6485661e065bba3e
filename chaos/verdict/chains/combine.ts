// Combines the verdicts on several chains and the findings on their bridges into one verdict.

import { mergeRanImages } from '../../../api/results/ran-images.ts'
import {
  type Finding,
  type JudgedGap,
  MAX_EVIDENCE,
  MAX_PROCESS_LINES,
  type Verdict,
  worst,
} from '../../../api/results/verdict.ts'
import { required } from '../../../foundation/required.ts'
import { groupByKey } from '../../history/groups.ts'
import { firstLines } from '../../history/wording.ts'
import { caveatsOf } from '../caveats.ts'

/**
 * Returns the verdict of the whole run. In `chains`, each chain must come after those on which it depends, so that a
 * cause comes before its consequence. The nodes of all testnets except `first` are called `TESTNET/NODE`, as in the
 * logs.
 */
export function combineVerdicts(
  first: string,
  chains: readonly Verdict[],
  {
    findings: bridges,
    gaps: bridgeGaps,
  }: { readonly findings: readonly Finding[]; readonly gaps: readonly JudgedGap[] },
): Verdict {
  const [only, second] = chains
  if (only && !second) return only
  const all = chains.map(verdict => withTestnetNamed(verdict, verdict.testnet !== first))
  const gather = <Item>(of: (verdict: Verdict) => readonly Item[] | undefined): Item[] =>
    all.flatMap(it => of(it) ?? [])
  const gaps = [...mergeGaps(chains), ...bridgeGaps]
  const blindSpots = gather(it => it.blindSpots)
  const untestedNodes = gather(it => it.untestedNodes)
  const calendar = gather(it => it.calendar)
  const releases = gather(it => it.releases)
  const exercised = gather(it => it.exercised)
  const payers = gather(it => it.payers)
  const known = gather(it => it.known)
  const processes = gather(it => it.processes)
  const images = mergeRanImages(gather(it => it.images).map(it => ({ ...it, users: [...it.users] })))
  const assertions = gather(it => it.assertions)
  const byCause = withCauseFirst(all)
  const outcomes = [...byCause, ...bridges.map(outcomeOf)]
  const result = worst(...outcomes.map(outcome => outcome.result))
  // A gap (`untested`) comes last, because any other doubt may be the reason why a rule could not be tested.
  const deciding = outcomes
    .filter(outcome => outcome.result === result)
    .sort((a, b) => Number(a.cause?.kind === 'untested') - Number(b.cause?.kind === 'untested'))
  const lead = required(deciding[0], 'the outcome that is', result)
  const names = chains.map(({ testnet }) => testnet)
  const unchecked = `no transfer between them was checked${bridgeGaps.length > 0 ? '' : ', because none has `bridges`'}`
  const transfers = bridges.map(({ value }) => value).join('; ') || unchecked
  const caveats = caveatsOf({ known, gaps, untestedNodes, releases })
  const ofFirst = all.find(({ testnet }) => testnet === first)
  const { cause: _, ...own } = required(ofFirst, 'the verdict on testnet', first)
  return {
    ...own,
    testnet: names.join(', '),
    ...(chains.some(({ fidelity }) => fidelity === 'userspace') && { fidelity: 'userspace' }),
    result,
    reason:
      result === 'passed'
        ? `${new Intl.ListFormat('en-GB').format(names)} are healthy${caveats}; ${transfers}`
        : lead.reason,
    ...(lead.cause && { cause: lead.cause }),
    targets: gather(it => it.targets),
    findings: [
      ...bridges,
      ...Map.groupBy(
        byCause.flatMap(it => it.findings),
        ({ id }) => id,
      )
        .values()
        .map(worstFinding),
    ],
    remarks: gather(it => it.remarks),
    ...(gaps.length > 0 && { gaps }),
    ...(untestedNodes.length > 0 && { untestedNodes }),
    ...(calendar.length > 0 && { calendar }),
    ...(releases.length > 0 && { releases }),
    ...(exercised.length > 0 && { exercised }),
    ...(payers.length > 0 && { payers }),
    ...(known.length > 0 && { known }),
    ...(blindSpots.length > 0 && { blindSpots }),
    ...(images.length > 0 && { images }),
    ...(assertions.length > 0 && { assertions }),
    ...(processes.length > 0 && { processes: firstLines(processes, MAX_PROCESS_LINES) }),
  }
}

/**
 * Orders the chains so that the likely cause comes first. That is normally the failed chain furthest upstream. But a
 * chain whose failure is a proof from an earlier time moves to the front, because it cannot be a consequence.
 */
function withCauseFirst(chains: readonly Verdict[]): Verdict[] {
  const timeOf = ({ findings, cause }: Verdict): number | undefined => {
    const lead = findings.find(({ id }) => id === cause?.finding)
    return lead?.causedAt ?? lead?.at
  }
  const first = chains.find(({ result }) => result === 'failed')
  const firstAt = (first && timeOf(first)) ?? -Infinity
  const earlier = chains.flatMap(verdict => {
    const at = verdict.cause?.kind === 'proof' ? timeOf(verdict) : undefined
    return at !== undefined && at < firstAt ? { verdict, at } : []
  })
  return [...new Set([...earlier.sort((a, b) => a.at - b.at).map(({ verdict }) => verdict), ...chains])]
}

/** Returns each gap once. Its reason names the testnets, unless all have it. */
function mergeGaps(chains: readonly Verdict[]): JudgedGap[] {
  const all = chains.flatMap(({ testnet, gaps = [] }) => gaps.map(gap => ({ testnet, gap })))
  return [...groupByKey(all, ({ gap }) => JSON.stringify(gap)).values()].map(same => {
    const { gap } = same[0]
    const where = same.length < chains.length ? `on ${same.map(({ testnet }) => testnet).join(' and ')}, ` : ''
    return { ...gap, reason: where + gap.reason }
  })
}

const outcomeOf = ({ id, passed, value, cause }: Finding): Pick<Verdict, 'result' | 'reason' | 'cause'> => ({
  result: passed ? 'passed' : passed === null ? 'inconclusive' : 'failed',
  reason: value,
  cause: cause && { finding: id, kind: cause },
})

/**
 * Returns the verdict with the name of its testnet added to its sentences and nodes. `isOther` is true for every
 * testnet except the first.
 */
function withTestnetNamed(verdict: Verdict, isOther: boolean): Verdict {
  const { testnet, reason, findings, targets, remarks, untestedNodes, payers, known, processes, images } = verdict
  const on = (text: string): string => `on ${testnet}, ${text}`
  const qualified = (nodes: readonly string[]): string[] => nodes.map(node => `${testnet}/${node}`)
  const asInLogs = (nodes: readonly string[]) => (isOther ? qualified(nodes) : nodes)
  // An abort, or the lack of a steady state, ends the run on all testnets.
  const said = (text: string, cause: Finding['cause']) =>
    cause === 'aborted' || cause === 'no-steady-state' ? text : on(text)
  return {
    ...verdict,
    reason: said(reason, verdict.cause?.kind),
    findings: findings.map(it => ({
      ...it,
      value: said(it.value, it.cause),
      ...(it.nodes && { nodes: asInLogs(it.nodes) }),
    })),
    targets: targets.map(it => ({
      ...it,
      nodes: it.nodes[0] ? qualified(it.nodes) : [testnet],
      sides: it.sides.map(qualified),
    })),
    blindSpots: verdict.blindSpots?.map(blindSpot => ({ ...blindSpot, text: on(blindSpot.text) })),
    remarks: remarks.map(it => ({ ...it, text: on(it.text) })),
    untestedNodes: untestedNodes?.map(({ node, text }) => ({
      node: isOther ? `${testnet}/${node}` : node,
      text: on(text),
    })),
    calendar: verdict.calendar?.map(({ last, unreached, ...report }) => ({
      ...report,
      ...(last && { last: `${last} on ${testnet}` }),
      ...(unreached && { unreached: on(unreached) }),
    })),
    releases: verdict.releases?.map(it => ({ ...it, nodes: qualified(it.nodes) })),
    exercised: verdict.exercised?.map(type => ({ ...type, name: `${type.name} (${testnet})` })),
    payers: payers?.map(payer => `${payer} (${testnet})`),
    known: known?.map(it => ({ ...it, nodes: asInLogs(it.nodes) })),
    images: images?.map(it => ({ ...it, users: qualified(it.users) })),
    processes: processes?.map(line => `${testnet}: ${line}`),
  }
}

/** Returns one finding for the same check on several chains. The others become its evidence, or add to its pass. */
function worstFinding(findings: readonly Finding[]): Finding {
  const [first, ...rest] = [false, null, true].flatMap(holds => findings.filter(({ passed }) => passed === holds))
  const lead = required(first, 'the worst finding')
  const { passed, checked, evidence } = lead
  if (!passed) {
    const others = rest.flatMap(other => (other.passed || other.value === lead.value ? [] : other.value))
    return { ...lead, evidence: firstLines([...others, ...evidence], MAX_EVIDENCE) }
  }
  const count = findings.reduce(
    (sum, it) => sum + (it.checked?.unit === checked?.unit ? (it.checked?.count ?? 0) : 0),
    0,
  )
  return {
    ...lead,
    // The longer title is the one with a reservation, such as "No halt while healthy".
    title: findings
      .map(({ title }) => title)
      .reduce((longest, title) => (title.length > longest.length ? title : longest)),
    value: findings.map(({ value }) => value).join('; '),
    ...(checked && { checked: { ...checked, count } }),
  }
}
