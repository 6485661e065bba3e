// Makes one verdict of those on several chains and of the findings on their bridges.

import { mergeRanImages } from '../../../api/results/ran-images.ts'
import {
  type Finding,
  type JudgedGap,
  MAX_EVIDENCE,
  MAX_PROCESS_LINES,
  type Verdict,
  worst,
} from '../../../api/results/verdict.ts'
import { firstLines } from '../../history/wording.ts'
import { caveatsOf } from '../caveats.ts'

/**
 * Returns the verdict of the whole run. `chains`: each after those on which it depends, so that a cause comes before its consequence.
 * The nodes of all testnets but `first` are called `TESTNET/NODE`, as in the logs.
 */
export function combineVerdicts(first: string, chains: readonly Verdict[], bridges: readonly Finding[]): Verdict {
  const [only, second] = chains
  if (only && !second) return only
  const all = chains.map(verdict => withTestnetNamed(verdict, verdict.testnet !== first))
  const gather = <Item>(of: (verdict: Verdict) => readonly Item[] | undefined): Item[] =>
    all.flatMap(it => of(it) ?? [])
  const gaps = mergeGaps(chains)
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
  // Any other doubt may explain a gap.
  const [lead] = outcomes
    .filter(outcome => outcome.result === result)
    .sort((a, b) => Number(a.cause?.kind === 'untested') - Number(b.cause?.kind === 'untested'))
  const names = chains.map(({ testnet }) => testnet)
  const transfers =
    bridges.map(({ value }) => value).join('; ') || 'no transfer between them was checked, because none has `bridges`'
  const caveats = caveatsOf({ known, gaps, untestedNodes, releases })
  const { cause: _, ...own } = all.find(({ testnet }) => testnet === first)!
  return {
    ...own,
    testnet: names.join(', '),
    ...(chains.some(({ fidelity }) => fidelity === 'userspace') && { fidelity: 'userspace' }),
    result,
    reason:
      result === 'passed'
        ? `${new Intl.ListFormat('en-GB').format(names)} are healthy${caveats}; ${transfers}`
        : lead!.reason,
    ...(lead!.cause && { cause: lead!.cause }),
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
    ...(images.length > 0 && { images }),
    ...(assertions.length > 0 && { assertions }),
    ...(processes.length > 0 && { processes: firstLines(processes, MAX_PROCESS_LINES) }),
  }
}

/** Puts a chain first whose failure is proven before that of the first one that failed, because it cannot be its consequence. */
function withCauseFirst(chains: readonly Verdict[]): Verdict[] {
  const timeOf = ({ findings, cause }: Verdict): number | undefined => {
    const lead = findings.find(({ id }) => id === cause?.finding)
    return lead?.causedAt ?? lead?.at
  }
  const first = chains.find(({ result }) => result === 'failed')
  const firstAt = (first && timeOf(first)) ?? -Infinity
  const earlier = chains.filter(it => it.cause?.kind === 'proof' && (timeOf(it) ?? Infinity) < firstAt)
  return [...new Set([...earlier.sort((a, b) => timeOf(a)! - timeOf(b)!), ...chains])]
}

/** Returns each gap once. Its reason names the testnets, unless all have it. */
function mergeGaps(chains: readonly Verdict[]): JudgedGap[] {
  const all = chains.flatMap(({ testnet, gaps = [] }) => gaps.map(gap => ({ testnet, gap })))
  return [...Map.groupBy(all, ({ gap }) => JSON.stringify(gap)).values()].map(same => {
    const { gap } = same[0]!
    const where = same.length < chains.length ? `on ${same.map(({ testnet }) => testnet).join(' and ')}, ` : ''
    return { ...gap, reason: where + gap.reason }
  })
}

const outcomeOf = ({ id, passed, value, cause }: Finding): Pick<Verdict, 'result' | 'reason' | 'cause'> => ({
  result: passed ? 'passed' : passed === null ? 'inconclusive' : 'failed',
  reason: value,
  cause: cause && { finding: id, kind: cause },
})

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
    remarks: remarks.map(it => ({ ...it, text: on(it.text) })),
    untestedNodes: untestedNodes?.map(({ node, text }) => ({ node: asInLogs([node])[0]!, text: on(text) })),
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
  const [lead, ...rest] = [false, null, true].flatMap(holds => findings.filter(({ passed }) => passed === holds))
  const { passed, checked, evidence } = lead!
  if (!passed) {
    const others = rest.flatMap(other => (other.passed || other.value === lead!.value ? [] : other.value))
    return { ...lead!, evidence: firstLines([...others, ...evidence], MAX_EVIDENCE) }
  }
  const count = findings.reduce(
    (sum, it) => sum + (it.checked?.unit === checked?.unit ? (it.checked?.count ?? 0) : 0),
    0,
  )
  return {
    ...lead!,
    // The longer title is the one with a reservation, such as "No halt while healthy".
    title: findings.map(({ title }) => title).sort((a, b) => b.length - a.length)[0]!,
    value: findings.map(({ value }) => value).join('; '),
    ...(checked && { checked: { ...checked, count } }),
  }
}
