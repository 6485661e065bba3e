// The kinds of chain on which a story (stories.ts) can run, and what each of them promises.
import { type ChainPromises, isFinalByVotes, promisesOfProtocol } from '../../api/testnet/promises.ts'
import type { Chance } from '../../foundation/math/chance.ts'
import type { SimulatedClient } from './client.ts'
import type { Story } from './simulation.ts'
import { validatorKeyOf } from './testnet.ts'

const { trellis, bitcoin, cometbft, exec } = promisesOfProtocol

/** Each kind is named after how its blocks are produced and how they become final. */
export const chains = {
  'lottery-checkpoints': trellis,
  'lottery-none': bitcoin,
  'slots-checkpoints': { ...trellis, blocks: 'slots' },
  'slots-reported': { ...exec, blocks: 'slots', survivesCrash: 'nothing' },
  'turns-instant': cometbft,
  'turns-none': { ...bitcoin, blocks: 'turns' },
  'leader-instant': { ...exec, blocks: 'leader', finality: 'instant' },
  'unknown-reported': exec,
} satisfies Record<string, ChainPromises>
export type ChainKind = keyof typeof chains
export const chainKinds = Object.keys(chains) as ChainKind[]

/** Moves a story, which was drawn for the built-in chain, to another kind of chain. */
export function onChain(story: Story, kind: ChainKind, chance: Chance): Story {
  const promises: ChainPromises = { ...chains[kind], ...story.promises }
  const { testnet, experiment } = story
  if (kind === 'lottery-checkpoints')
    return { ...story, testnet: { ...testnet, facts: { ...testnet.facts, ...promises } } }
  const { blocks, finality, validators } = promises
  const isSlow = finality === 'reported' && chance.is(0.3)
  const epochBlocks = finality === 'instant' ? 1 : testnet.facts.checkpointInterval * (isSlow ? 3 : 1)
  const client =
    finality !== 'checkpoints' && !story.needsAllEvents && chance.is(0.6) ? drawClient(promises, chance) : undefined
  const facts = {
    ...testnet.facts,
    ...promises,
    ...(blocks === 'leader' && { quorum: { numerator: 1, denominator: 2, isMajority: true } as const }),
    ...(client && client.names !== 'all' && { acceptGaps: [...(promises.acceptGaps ?? []), 'validators'] }),
    ...(client?.isPolled && chance.is(0.15) && { blockIntervalMs: 250 }),
    // The testnets of other clients do not know their checkpoints.
    checkpointInterval: finality === 'checkpoints' ? epochBlocks : 1,
    ...(finality === 'reported' && chance.is(0.5) && { finalityDistance: 2 * epochBlocks }),
    // Any node can become a validator.
    nodes: testnet.facts.nodes.map((node, index) =>
      validators === 'changing' ? { ...node, validator: validatorKeyOf(index) } : node,
    ),
  }
  const finalizing = isFinalByVotes(finality) || (finality === 'reported' && chance.is(0.5))
  const { observeMs, ...heal } = experiment.heal
  return {
    ...story,
    testnet: {
      ...testnet,
      facts,
      epochBlocks,
      client,
      hasGaps: (blocks === 'leader' || blocks === 'unknown') && !story.needsAllEvents && chance.is(0.3),
      ...(chance.is(0.3) && { timeoutMs: [3_000, 5_000] as const }),
      ...(blocks === 'unknown' && { schedule: chance.pick(['lottery', 'slots', 'turns', 'leader'] as const) }),
    },
    experiment: {
      ...experiment,
      steadyState: { ...experiment.steadyState, finalizing: finalizing && experiment.steadyState.finalizing },
      heal: isSlow || chance.is(0.5) ? heal : experiment.heal,
    },
  }
}

function drawClient({ blocks }: ChainPromises, chance: Chance): SimulatedClient {
  return {
    isPolled: chance.is(0.6),
    // The time in a header names its slot.
    stamps: blocks === 'slots' ? 'production' : chance.pick(['production', 'template', 'skewed'] as const),
    names: chance.is(0.7) ? 'all' : chance.pick(['some', 'none'] as const),
  }
}
