// What is wrong with the faults `twins` of an experiment, and what their run is likely to show. Pure.

import type { RuleViolation } from '../api/errors.ts'
import { isProducer } from '../api/roles.ts'
import { percentText } from '../foundation/format.ts'
import { listed } from '../foundation/listed.ts'
import type { CompiledFault } from './link-rules.ts'
import { isSafeWith, votingPower } from './quorum.ts'
import type { TestnetFacts } from './record.ts'
import { matchingNodes, type SelectableNode } from './select.ts'
import { plannedSpan } from './timeline.ts'

export function checkTwinFault(
  index: number,
  faults: readonly CompiledFault[],
  nodes: readonly SelectableNode[],
): RuleViolation[] {
  const twinned = nodes.filter(({ twin }) => twin)
  const { fault, sides } = faults[index]!
  const refuse = (message: string, fix: string): RuleViolation[] => [
    { path: ['spec', 'faults', index, 'twins'], atKey: true, message, fix },
  ]
  const group = nodes.find(isProducer)?.group
  if (twinned.length === 0)
    return refuse('the testnet has no twins', `add the group \`{ name: twins, role: twin, twinOf: ${group} }\` to it`)
  const { names = [], count = 1, pick } = fault.select
  const candidates = matchingNodes(twinned, fault.select).length
  if (candidates < count || names.some(name => !twinned.some(node => node.name === name)))
    return refuse(
      `selects validators without a twin; these have one: ${listed(twinned.map(({ name }) => name))}`,
      'select among them, or raise the `count` of the group of twins',
    )
  if (pick) return refuse('cannot pick its targets, because a twin needs time to start', 'remove `select.pick`')
  if (sides?.[1]?.length === 0)
    return refuse('leaves the twins alone on their side', 'select fewer validators, or name other nodes in `with`')
  const { from, to } = plannedSpan(faults[index]!)
  const other = faults
    .slice(0, index)
    .find(each => each.twins && !each.fault.when && plannedSpan(each).from < to && from < plannedSpan(each).to)
  if (other && !fault.when)
    return refuse(`overlaps with the twins of \`${other.fault.name}\``, 'begin it later, or select all in one fault')
  return []
}

/** Returns the texts of the warnings. */
export function twinWarnings({ twins, selected, sides }: CompiledFault, testnet: TestnetFacts): string[] {
  if (!twins) return []
  const share = votingPower(selected, testnet).weight
  const mayHalt = testnet.finality === 'instant' && !votingPower(selected.union(new Set(sides![1])), testnet).hasQuorum
  return [
    !isSafeWith(selected, testnet) &&
      `${percentText(share)} of the weight has twins, and with so much even a sound chain is not safe`,
    mayHalt &&
      'the side of the twins has no quorum, so no block will show that they sign: name more validators in `twins.with`',
  ].filter(text => text !== false)
}
