// One finding for each service: it did not crash, it caught up after the heal, and its data agrees with that of its
// node. A service is a program beside the chain, such as an indexer. A *reading* is one poll of its progress and its
// data.

import { hasFinishedTask } from '../../../api/observing/node-exit.ts'
import type { Gap } from '../../../api/results/verdict.ts'
import { required } from '../../../foundation/required.ts'
import { plural, span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { serviceHistoryOf } from '../../faults/history-of.ts'
import { unseenWrites } from '../../faults/host/unseen-writes.ts'
import { SPELL_MS } from '../../history/constants.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import { followsWithinMs, healOf } from '../../history/heal.ts'
import type { RunHistory } from '../../history/history.ts'
import { whyBehind } from '../../history/nodes/services.ts'
import { moment, timePhrasesOf } from '../../history/wording.ts'
import type { RecordedReading } from '../../journal/record.ts'
import type { RunService } from '../../model/testnet-facts.ts'
import { type Answer, type CheckResult, doubts, missedLimit, passes, unlessExcused } from '../answer.ts'
import { checkAlarms } from '../liveness/alarms.ts'
import { checkCrash } from '../liveness/crash.ts'
import { judgeData } from './data.ts'
import { untestedByReorgs } from './dead-blocks.ts'

const ALLOW_EXITS = 'if it is meant to end, list it in `spec.compose.allowExits`'

/**
 * Returns the result for one service. It judges the progress only if the service has `progress`, and the data only if
 * it has `compare`.
 */
export function checkService(history: RunHistory, service: RunService): CheckResult {
  const { name, uses, hasProgress, hasCompare } = service
  const { faults, record, stopped } = history
  const serviceHistory = serviceHistoryOf(history)
  const within = span(record.experiment.heal.withinMs)
  const demands = [hasProgress && 'caught up', hasCompare && 'the same data as its node'].filter(Boolean).join(', and ')
  const result = (more: readonly Answer[], remark?: string): CheckResult => ({
    answers: [...processAnswers(serviceHistory, service), ...more]
      .map(answer => unlessExcused(serviceHistory, answer, ['start']))
      // An interruption of a node that the service uses can also excuse a failure of the service.
      .map(answer => ({ ...answer, premises: ['calm'], suspects: uses })),
    limit: `no crash${demands && `; within ${within} ${timePhrasesOf(history).afterLast} ${demands}`}`,
    checked: { count: serviceHistory.rounds.filter(({ digests }) => digests.has(name)).length, unit: 'sample' },
    gaps: [...untestedByReorgs(history, service), ...unseenWrites(serviceHistory, name).slice(0, 1)],
    remarks: remark ? [`the data of ${name} was not checked: ${remark}`] : [],
  })
  const exits = serviceHistory.record.exits?.filter(({ node }) => node === name) ?? []
  if (service.allowsExits) {
    const text = `${name} ended ${plural(exits.length, 'time')}, which \`spec.compose.allowExits\` allows`
    return { answers: faults ? [passes(text)] : [] }
  }
  const end = exits.at(-1)
  // The service may be a one-off task, such as a migration, which has ended successfully.
  if (service.mayFinish && end && hasFinishedTask(exits)) {
    if (!faults) return { answers: [] }
    const text = `${name} finished with exit code 0 ${moment(serviceHistory, end.at)}`
    // A daemon that gives up because of a fault may end in the same way.
    const doubt = `${text}, perhaps because of a fault; ${ALLOW_EXITS}`
    return { answers: [end.at < faults.from ? passes(text) : doubts('service-ended', doubt)] }
  }
  const hasRun = exits.length > 0 || serviceHistory.rounds.some(({ digests }) => digests.has(name))
  if (service.mayFinish && !hasRun) return { answers: [] }
  const unsteady = service.neededBy && findUnsteadiness(serviceHistory, name)
  if (unsteady) return { answers: [], gaps: [unsteady] }
  if (!faults) return result([])
  const down = serviceHistory.stopped.has(name) ? [name] : uses.every(node => stopped.has(node)) ? uses : []
  if (down.length > 0) return result([], `a fault keeps ${listed(down)} down`)
  // The work of a relayer shows in the finding of its bridge.
  const isRelayer = record.testnet.uses?.some(({ by }) => by === name)
  const remark = hasCompare || service.neededBy || isRelayer ? undefined : 'it has no `compare`'
  const isSilent = !serviceHistory.rounds.at(-1)?.digests.has(name)
  const awaited = uses.filter(node => stopped.has(node))
  // Trellis itself keeps the service from starting, so its silence is not a failure.
  if (isSilent && awaited.length > 0 && !service.neededBy) {
    const text = `${name} starts only when all its nodes are ready, and a fault keeps ${listed(awaited)} down`
    return result([doubts('missing-data', text, true)], remark)
  }
  const running = isSilent ? [doubts('too-short', `${name} did not run at the end`)] : []
  if (!hasProgress && !hasCompare) return result(running, remark)
  const since = record.experiment.expect === 'apart' ? faults.to : healOf(history)?.last.at
  if (since === undefined) return result([doubts('too-short', `${name} cannot be judged before the nodes have healed`)])
  const readings = (record.services?.readings ?? []).filter(each => each.service === name)
  const after = readings.filter(({ at }) => at >= since)
  if (after.length === 0) return result([doubts('too-short', `${name} was not read after the heal`)])
  const { goal, dueAt } = goalOf(history, after, since)
  const first = hasProgress ? after.findIndex(reading => !whyBehind(reading, goal)) : 0
  return result(
    [
      ...(hasProgress ? [judgeProgress(serviceHistory, after, { first, goal, dueAt })] : []),
      ...(hasProgress && first >= 0 ? judgeStall(history, serviceHistory, after.slice(first)) : []),
      ...(hasCompare && first >= 0
        ? [judgeData(serviceHistory, readings, { since, from: required(after[first], 'reading', first).at, dueAt })]
        : []),
      ...running,
    ],
    remark,
  )
}

/**
 * Returns the gap of a Compose service that ended or did not run even before the first fault, so that no fault can be
 * blamed for its ends. The gap prevents a pass only if a fault targets the service, because the experiment is then
 * meant to test it.
 */
function findUnsteadiness({ record, injecting, before }: RunHistory, name: string): Gap | undefined {
  const early = record.exits?.find(({ node, at, askedBy }) => node === name && at < injecting && !askedBy)
  if (!early && before.some(({ digests }) => digests.has(name))) return undefined
  return {
    reason: `before any fault, ${name} ${early?.reason ?? 'did not run'}`,
    fix: 'see why in its log',
    isPromised: record.windows.some(({ targets }) => targets.includes(name)),
  }
}

/**
 * Applies the checks of crashes and alarms to a service. Their advice names fields such as `client.exec.stopSignal`. A
 * service has those without the prefix, so the advice is reworded.
 */
function processAnswers(serviceHistory: RunHistory, { name, neededBy }: RunService): Answer[] {
  const usualLimit = `only faults end it${neededBy ? `; ${ALLOW_EXITS}` : ''}`
  const answers = [...checkCrash(serviceHistory).answers, ...checkAlarms(serviceHistory).answers]
    .filter(({ nodes }) => nodes?.includes(name))
    .map(({ limit = usualLimit, text, ...answer }) => ({
      ...answer,
      text: text.replace('client.exec.', ''),
      limit: limit.replaceAll('`client.exec.', 'its `'),
    }))
  return answers.length > 0 || !serviceHistory.faults ? answers : [passes(`${name} did not crash`)]
}

/**
 * Returns the height that the service must reach, and by when. The goal is the node's first new block after the heal.
 * But the service may still be on a reverted branch, for example at height 52 while the node is at 50, and would seem
 * to have reached 51. So the goal is then 53, provided that the node gets that far.
 */
function goalOf({ rounds, deadline, record }: RunHistory, readings: readonly RecordedReading[], since: number) {
  const { node } = required(readings[0], 'the first reading of a service')
  const heights = rounds.flatMap(({ at, digests }) => {
    const status = digests.get(node)
    return at >= since && status ? { at, height: status.head.height } : []
  })
  const { height = 0 } = heights[0] ?? {}
  const serviceHeight = readings.find(({ progress }) => progress?.height !== undefined)?.progress?.height ?? 0
  const passed = [Math.max(height, serviceHeight), height].find(each => heights.some(later => later.height > each))
  const goal = passed === undefined ? height : passed + 1
  const reachedAt = heights.find(later => later.height >= goal)?.at ?? since
  return { goal, dueAt: Math.max(deadline, reachedAt + followsWithinMs(record.testnet)) }
}

/**
 * Returns an answer if the service stands still at the end while its node goes on. `readings` begin where it had
 * caught up.
 */
function judgeStall(
  { rounds, record }: RunHistory,
  serviceHistory: RunHistory,
  readings: readonly RecordedReading[],
): Answer[] {
  const heights = readings.flatMap(({ at, progress }) =>
    progress?.height === undefined ? [] : { at, height: progress.height },
  )
  const last = required(readings.at(-1), 'the last reading of a service')
  const height = heights.at(-1)?.height
  if (height === undefined || last.progressFailure?.side === 'node') return []
  const reachedIndex = heights.findLastIndex(each => each.height !== height) + 1
  const reachedAt = required(heights[reachedIndex], 'the first reading at height', height).at
  const ahead = rounds.flatMap(({ at, digests }) => {
    const head = digests.get(last.node)?.head.height ?? 0
    return at >= reachedAt && at <= last.at && head > height ? { at, head } : []
  })
  const from = ahead[0]?.at ?? last.at
  const stoodMs = last.at - from
  if (stoodMs <= followsWithinMs(record.testnet)) return []
  const { head } = required(ahead.at(-1), 'the head of node', last.node)
  const text = `${last.service} had caught up, but then made no progress for ${span(stoodMs)}: it ${whyBehind(last, head)}`
  // A service may work in batches, so it gets as much time as it had to catch up.
  const missedMs = stoodMs - record.experiment.heal.withinMs
  if (missedMs < 0) return [doubts('too-short', text)]
  return [missedLimit(serviceHistory, { from, to: last.at, node: last.service, missedMs }, text)]
}

/** Judges whether a service caught up in time. `first` is the index of the first reading that has caught up, or -1. */
function judgeProgress(
  serviceHistory: RunHistory,
  readings: readonly RecordedReading[],
  { first, goal, dueAt }: Record<'first' | 'goal' | 'dueAt', number>,
): Answer {
  const [caughtUp, behind] = first < 0 ? [undefined, readings.at(-1)] : [readings[first], readings[first - 1]]
  const name = required(readings[0], 'the first reading of a service').service
  if (caughtUp && (!behind || behind.at < dueAt)) {
    const text = `it had caught up ${moment(serviceHistory, caughtUp.at)}`
    return caughtUp.at <= dueAt + SPELL_MS
      ? passes(text)
      : doubts('missing-data', `${name} was not read at the end of \`heal.within\`; ${text}`)
  }
  const lastBehind = required(behind, 'the last reading that is behind')
  const { at, progressFailure } = lastBehind
  const text = `${name} had not caught up ${moment(serviceHistory, at)}: it ${whyBehind(lastBehind, goal)}`
  if (at < dueAt) return doubts('too-short', text)
  if (progressFailure?.side === 'node') return doubts('missing-data', text, !caughtUp)
  return missedLimit(
    serviceHistory,
    {
      from: faultSpanOf(serviceHistory).to,
      to: caughtUp?.at ?? serviceHistory.lastRoundAt,
      node: name,
      missedMs: at - dueAt,
    },
    text,
  )
}
