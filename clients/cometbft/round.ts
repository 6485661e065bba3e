// Reads the answer of CometBFT's `consensus_state`. Pure.
import type { ConsensusRound } from '../../api/observing/observation.ts'
import type { CometbftRoundState } from './rpc.ts'

/**
 * These are the names of the steps, whose numbers begin at 1. Source: `RoundStepType` in CometBFT's
 * consensus/types/round_state.go, where each vote has a second step for its timeout.
 */
const steps = ['new height', 'new round', 'propose', 'prevote', 'prevote', 'precommit', 'precommit', 'commit']
/** This text stands for a vote that has not arrived. A vote for no block is written like any other vote. */
const NO_VOTE = 'nil-Vote'

export const heightOfRound = (state: CometbftRoundState): number => Number.parseInt(state['height/round/step'], 10)

/**
 * Returns the current round, and whose messages it waits for. `validators` has the names of that height's validators,
 * in the client's order.
 */
export function roundOf(state: CometbftRoundState, validators: readonly string[]): ConsensusRound {
  const [height = 0, round = 0, number = 0] = state['height/round/step'].split('/').map(Number)
  const step = steps[number - 1] ?? `step ${number}`
  const base = { height, round, step }
  if (step === 'propose')
    return { ...base, awaits: 'proposal', missing: validators.filter((_, index) => index === state.proposer.index) }
  if (step !== 'prevote' && step !== 'precommit') return base
  const votes = state.height_vote_set.find(set => set.round === round)?.[`${step}s`]
  return { ...base, awaits: step, missing: validators.filter((_, index) => votes?.[index] === NO_VOTE) }
}
