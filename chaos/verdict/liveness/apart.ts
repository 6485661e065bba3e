// Judges experiments with `expect: apart`, in which the sides finalize different blocks and keep them. Each side must
// then be live by itself. A *side* is a group of nodes on one chain, such as one half of a partition.

import type { BlockRef } from '../../../api/observing/observation.ts'
import { span } from '../../../foundation/text/format.ts'
import { listed } from '../../../foundation/text/listed.ts'
import { historyOf } from '../../faults/history-of.ts'
import { areOnOneChain } from '../../history/chain/chains.ts'
import { faultSpanOf } from '../../history/fault-span.ts'
import type { RunHistory } from '../../history/history.ts'
import { timelineOf } from '../../history/nodes/timeline.ts'
import { oncePerHistory } from '../../history/once.ts'
import { isWithin } from '../../history/spans.ts'
import { moment } from '../../history/wording.ts'
import { headGroups } from '../../model/chain/convergence.ts'
import { type Answer, type CheckResult, doubts, fails, passes } from '../answer.ts'
import { partitionsOf } from '../effects.ts'
import { missedHarm } from '../missed-harm.ts'
import { checkHealed } from './healed.ts'

type Check = (history: RunHistory) => CheckResult
type Side = BlockRef & { readonly members: string[] }

const staysApart = ({ record }: RunHistory): boolean => record.experiment.expect === 'apart'

/** Returns a check that applies only where the nodes should end on one chain. */
export const onOneChain =
  (check: Check): Check =>
  history =>
    staysApart(history) ? { answers: [] } : check(history)

/** Returns a check that judges each side as a network of its own, where the sides should stay apart. */
export const onEachSide =
  (check: Check): Check =>
  history => {
    if (!staysApart(history)) return check(history)
    const results = sideHistories(history).map(side => {
      const result = check(side)
      const named = (answer: Answer): Answer => ({ ...answer, text: `${listed(side.expected, 3)}: ${answer.text}` })
      return { ...result, answers: result.answers.map(named) }
    })
    const count = results.filter(({ checked }) => checked?.count).length
    const answers = results.flatMap(({ answers }) => answers)
    const gaps = results.flatMap(({ gaps = [] }) => gaps)
    return { limit: results[0]?.limit ?? '', answers, gaps, checked: { count, unit: 'side' } }
  }

const sideHistories = oncePerHistory(history =>
  sidesOf(history).map(({ members }) => historyOf(history.record, new Set(members))),
)

/** Groups the nodes whose last final blocks are on one chain. Each group has the highest final block of its members. */
function sidesOf(history: RunHistory): Side[] {
  const sides: Side[] = []
  for (const name of history.expected) {
    const finalized = timelineOf(history, name).answers.at(-1)?.status.finalized ?? { hash: '', height: 0 }
    const side = sides.find(other => areOnOneChain(history, other, finalized) !== false)
    if (!side) sides.push({ ...finalized, members: [name] })
    else {
      side.members.push(name)
      if (finalized.height > side.height) Object.assign(side, finalized)
    }
  }
  return sides
}

/** The finding `healed`. With `expect: apart`, it demands the opposite: that the sides keep their own chains. */
export function checkHealedOrApart(history: RunHistory): CheckResult {
  const { faults, record, lastRoundAt, deadline } = history
  if (!staysApart(history) || !faults) return checkHealed(history)
  const sides = sidesOf(history)
  const limit = `the sides finalized different blocks, and each kept its chain for ${span(record.experiment.heal.withinMs)}`
  const evidence = sides.map(({ members, height }) => `${listed(members)}: finalized up to height ${height}`)
  const checked = { count: sides.length, unit: 'side' }
  const fields = { limit, evidence, checked, passTitle: 'Stayed apart', figures: { chains: sides.length } }
  if (sides.length < 2) return { answers: [notApart(history)], ...fields }
  const apart =
    lastRoundAt < deadline
      ? doubts('too-short', `the sides were observed for only ${span(lastRoundAt - faults.to)}`)
      : passes(`the sides stayed apart on ${sides.length} chains, each with finalized blocks of its own`)
  const ofSides = onEachSide(checkHealed)(history).answers.filter(({ holds, isOpen }) => !holds || isOpen)
  return { answers: [apart, ...brokenSides(history, sides), ...ofSides], ...fields }
}

/** Returns the answer on a run that should have ended on several chains, but whose final blocks are all on one. */
function notApart(history: RunHistory): Answer {
  const { after } = history
  const one = after.find(({ views }) => views.length > 1 && headGroups(views).length === 1)
  if (!one) return doubts('too-short', 'the sides finalized nothing that keeps them apart')
  const text = `the nodes had one chain again ${moment(history, one.at)}, but the experiment says \`expect: apart\``
  return missedHarm(history, [faultSpanOf(history)], text)
}

/**
 * Returns a failure for each side of a partition that finalized a block of its own during the cut, if some of its nodes
 * ended on a chain without that block. `settled` are the groups in which the nodes ended.
 */
function brokenSides(history: RunHistory, settled: readonly Side[]): Answer[] {
  const { blocks, rounds } = history
  return partitionsOf(history).flatMap(window =>
    (window.compiled.sides ?? []).flatMap(side => {
      const [finalOfSide] = rounds
        .filter(({ at }) => isWithin([window], at))
        .flatMap(({ digests }) => side.flatMap(name => digests.get(name)?.finalized ?? []))
        .filter(({ hash }) => (blocks.known.get(hash)?.notBefore ?? 0) > window.from)
        .sort((a, b) => b.height - a.height)
      const chains = settled.filter(({ members }) => members.some(name => side.includes(name)))
      if (!finalOfSide || chains.every(chain => areOnOneChain(history, chain, finalOfSide) !== false)) return []
      const text = `${listed(side, 3)} were one side that finalized block ${finalOfSide.height}, and some ended without it`
      return fails('proof', text)
    }),
  )
}
