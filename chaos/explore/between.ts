// Draws the faults of a search that act between testnets: on their links, and on the services that use both, such as a
// relayer. To *draw* is to choose at random.

import type { SearchKind } from '../../api/results/search.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import { sample } from '../../foundation/math/random.ts'
import { SHORTEST_MS } from '../faults/choices.ts'
import type { TestnetFacts } from '../model/testnet-facts.ts'
import { inStages, type WrittenFault } from './candidate.ts'

/**
 * A fault lasts a number of block intervals in this range. The longer faults let a transfer between the chains expire,
 * if it was sent with a short timeout.
 */
const LASTS_BLOCKS = [4, 16] as const
/**
 * A fault begins after a number of block intervals in this range, so that it hits a relayer at varying steps of a
 * transfer.
 */
const BEGINS_BLOCKS = [0, 4] as const
const MAX_STAGES = 6

/**
 * Returns up to `MAX_STAGES` stages in a random order. Each has one fault of these kinds, on a link or a service that
 * connects the testnet to another one that it uses.
 */
export function drawBetween(
  { uses = [], blockIntervalMs }: TestnetFacts,
  kinds: readonly SearchKind[],
  chance: Chance,
): WrittenFault[] {
  const time = ([least, most]: readonly [number, number], leastMs = 0): string =>
    `${Math.max(leastMs, Math.round(chance.between(least, most) * blockIntervalMs))}ms`
  // The link to each other testnet can be cut or delayed. Each service between them can be killed, paused or cut off.
  const forms = [
    ...[...new Set(uses.map(({ testnet }) => testnet))].flatMap(to => [
      { link: { to } },
      { link: { to, delay: time([0.1, 1]) } },
    ]),
    ...[...new Set(uses.flatMap(({ by }) => by ?? []))].flatMap(service =>
      [{ kill: {} }, { pause: {} }, { partition: { shape: 'isolate' as const } }].map(action => ({
        ...action,
        select: { names: [service] },
      })),
    ),
  ]
  const stages = forms.flatMap(form => {
    const kind = kinds.find(each => each in form)
    return kind
      ? [[{ name: `${kind}-1`, at: time(BEGINS_BLOCKS), duration: time(LASTS_BLOCKS, SHORTEST_MS), ...form }]]
      : []
  })
  return inStages(sample(stages, MAX_STAGES, chance.rng))
}
