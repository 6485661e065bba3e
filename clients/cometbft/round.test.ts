import { expect, test } from 'vitest'
import { roundOf } from './round.ts'

const none = 'nil-Vote'
const vote = 'Vote{0:5C4A1F 7/01/SIGNED_MSG_TYPE_PREVOTE(Prevote) 000000000000}'
const height_vote_set = [
  { round: 0, prevotes: [vote, vote, vote], precommits: [vote, vote, vote] },
  { round: 1, prevotes: [vote, vote, none], precommits: [vote, none, none] },
  { round: 2, prevotes: [none, none, none], precommits: [none, none, none] },
]

test.each([
  [1, { step: 'new height' }],
  [3, { step: 'propose', awaits: 'proposal', missing: ['b'] }],
  [4, { step: 'prevote', awaits: 'prevote', missing: ['c'] }],
  [7, { step: 'precommit', awaits: 'precommit', missing: ['b', 'c'] }],
  [8, { step: 'commit' }],
])('in step %i, names what the current round lacks', (step, expected) => {
  const state = { 'height/round/step': `7/1/${step}`, height_vote_set, proposer: { index: 1 } }
  expect(roundOf(state, ['a', 'b', 'c'])).toEqual({ height: 7, round: 1, ...expected })
})
