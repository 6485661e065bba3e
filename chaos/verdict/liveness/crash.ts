// Finding: no process crashed. A shutdown that ends with an error or has to be killed is a crash too.

import { isHaltMessage } from '../../faults/upgrade-halts.ts'
import type { NodeExit } from '../../record.ts'
import { type Answer, type CheckResult, fails, missedLimit, orPasses, proofsOf, type Violation } from '../answer.ts'
import type { RunHistory } from '../history/history.ts'
import { isWithin } from '../history/spans.ts'
import { crashesIn, crashText, type NodeTimeline, timelinesOf } from '../history/timeline.ts'
import { moment } from '../wording.ts'

export function checkCrash(history: RunHistory): CheckResult {
  const timelines = [...timelinesOf(history).values()]
  const first = [...Map.groupBy(crashesIn(history), ({ node }) => node).values()]
  const answers = [
    ...first.map(own => crashAnswer(history, own)),
    ...proofsOf(timelines.flatMap(own => [...unexplainedRestarts(history, own), ...stoppedConsensus(history, own)])),
  ]
  return {
    answers: orPasses(answers, 'no process ended by itself, and no shutdown failed'),
    limit: 'only faults end processes',
    figures: { crashes: crashesIn(history).length },
  }
}

/** `crashes`: those of one node. The first names the cause. */
function crashAnswer(history: RunHistory, crashes: readonly NodeExit[]): Answer {
  const wasKilled = ({ askedBy, sent }: NodeExit): boolean =>
    askedBy !== undefined && sent?.includes('SIGKILL') === true
  const exit = crashes.find(other => !wasKilled(other)) ?? crashes[0]!
  const evidence = crashes.length > 1 ? [`${exit.node} crashed ${crashes.length} times in all`] : []
  const said = { text: crashText(history, exit), at: exit.at, nodes: [exit.node], evidence }
  if (!exit.askedBy) return fails('proof', said)
  const limit = 'if that is by design, set `client.exec.stopSignal` or `client.exec.cleanExitCodes`'
  if (!wasKilled(exit)) return fails('proof', { ...said, limit })
  // Nobody knows how much longer it needed. A process that lost most of its time had no fair chance.
  const tookMs = (exit.tookMs ?? 0) * (history.record.timeLapse ?? 1)
  return missedLimit(history, { from: exit.at - tookMs, to: exit.at, node: exit.node, missedMs: tookMs / 2 }, said)
}

/** Where the supervisor reports no ends, a new process shows that the one before it has crashed. */
function unexplainedRestarts(history: RunHistory, { name, processes, crashes }: NodeTimeline): Violation[] {
  const index = crashes.length > 0 ? -1 : processes.findIndex(({ cause }) => cause === 'none')
  if (index < 0) return []
  const [{ pid }, { pid: next, startedAt: at }] = [processes[index - 1]!, processes[index]!]
  const text = `${name} crashed: process ${pid} was replaced by ${next} ${moment(history, at)}, without a fault`
  return [{ at, nodes: [name], text }]
}

/** A client may survive the crash of its consensus. It may do so when it may end, and an old release may halt before its upgrade. */
function stoppedConsensus(history: RunHistory, { name, processes, mayEnd }: NodeTimeline): Violation[] {
  const upgrades = [...history.compiled.values()].filter(
    ({ traits, targets }) => traits.changesBuild && targets.includes(name),
  )
  const swaps = upgrades.map(({ fault }) => {
    const hits = history.record.windows.find(window => window.fault === fault.name)?.hits
    return hits?.find(({ node }) => node === name)?.at ?? Infinity
  })
  const violations = processes.flatMap(({ startedAt, answers }) => {
    const { at = 0, status } = answers.find(({ status }) => status.hasCrashed) ?? {}
    if (!status || isWithin(mayEnd, at)) return []
    if (isHaltMessage(status.problem ?? '', history.record.testnet) && swaps.some(swap => startedAt < swap)) return []
    const text = `${name} crashed ${moment(history, at)}, although its process ran on: "${status.problem}"`
    return { at, nodes: [name], text }
  })
  return violations.slice(0, 1)
}
