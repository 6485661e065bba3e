// Submits the generated messages that only governance may send as proposals, and lets the operators of the validators
// vote for them. The outcome of such a *draft* (a generated transaction) is that of its proposal.
import type { DraftOutcome, DraftValue } from '../../../api/workload/generator.ts'
import { pause } from '../../../foundation/async/pause.ts'
import type { Application } from './application.ts'
import { type Typed, textAt, valuesAt } from './codec.ts'

const QUERY = 'cosmos.gov.v1.Query'
const SUBMIT_PROPOSAL = 'cosmos.gov.v1.MsgSubmitProposal'
/**
 * A vote is retried, because an operator's last vote may still be in the mempool, so that the next one has the wrong
 * sequence.
 */
const VOTE = { tries: 4, pauseMs: 1_500 }
/** Each vote starts the chain's program, so few proposals are open at a time. */
const MAX_OPEN = 5

/** Lets one operator vote for a proposal. */
export type OperatorVote = (proposal: number) => Promise<void>

export class Proposals {
  readonly #application: Application
  readonly #voters: readonly OperatorVote[]
  /** This maps the id of each open proposal to the outcome of its submission. */
  readonly #open = new Map<string, DraftOutcome>()
  #voting: Promise<void> = Promise.resolve()
  #awaitingVotes = 0

  constructor(application: Application, voters: readonly OperatorVote[]) {
    this.#application = application
    this.#voters = voters
  }

  /** Returns whether another proposal may be submitted now. */
  get hasRoom(): boolean {
    return this.#awaitingVotes === 0 && this.#open.size < MAX_OPEN
  }

  /** Returns the message that proposes `messages`, with a deposit that starts the vote. */
  async proposalOf(messages: readonly DraftValue[], proposer: string): Promise<Typed> {
    // SDK 0.47 demands a type, and answers with all parameters.
    const answer = await this.#application.ask(`${QUERY}.Params`, { params_type: 'deposit' })
    const initial_deposit = valuesAt(answer, 'params.min_deposit')
    return { '@type': SUBMIT_PROPOSAL, messages, initial_deposit, proposer, title: 'Generated', summary: 'Generated' }
  }

  /** Starts the votes. The draft gets its outcome when they have been counted. */
  follow(id: string, submission: DraftOutcome): void {
    this.#open.set(id, submission)
    this.#awaitingVotes++
    this.#voting = this.#voting.then(async () => {
      for (const voter of this.#voters) await vote(voter, Number(id))
      this.#awaitingVotes--
    })
  }

  /** Returns the outcomes of the drafts whose proposals have ended. */
  async ended(): Promise<DraftOutcome[]> {
    const ask = (proposal_id: string) => this.#application.askIfThere(`${QUERY}.Proposal`, { proposal_id })
    const open = await Promise.all(
      [...this.#open].map(async ([id, submission]) => ({ id, submission, answer: await ask(id) })),
    )
    return open.flatMap(({ id, submission, answer }) => {
      const status = textAt(answer, 'proposal.status')
      if (status.endsWith('_PERIOD')) return []
      this.#open.delete(id)
      if (status === 'PROPOSAL_STATUS_PASSED') return submission
      const reason =
        textAt(answer, 'proposal.failed_reason') ||
        (status ? 'its proposal did not pass' : 'its proposal was cancelled')
      return { ...submission, result: 'failed', reason }
    })
  }
}

/**
 * Sends a vote, with retries. It never throws: a vote that cannot be sent shows later as a proposal that did not pass.
 */
async function vote(voter: OperatorVote, id: number, triesLeft = VOTE.tries): Promise<void> {
  try {
    await voter(id)
  } catch {
    if (triesLeft <= 1) return
    await pause(VOTE.pauseMs)
    await vote(voter, id, triesLeft - 1)
  }
}
