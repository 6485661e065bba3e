// Translates the answer in which a user's command or mapping describes a chain (docs/guides/own-client.md) into the
// types of `ChainApi`.
import { isDeepStrictEqual } from 'node:util'
import type { ConsensusRound, ValidatorSet } from '../../api/observing/observation.ts'
import type { ClientAnswer } from '../observer/answer.ts'
import type { ChainApiParts, ClientBlock, ClientHead, ClientPeer } from '../observer/chain-api.ts'
import { validatorName } from '../observer/consensus-watch.ts'
import { findPeer, type ValidatorFinder, validatorFinder } from '../observer/known-nodes.ts'

const MAX_PROBLEM_CHARS = 1_024

export class AnswerFields {
  readonly #parts: ChainApiParts
  readonly #find: ValidatorFinder
  /** The validators of the last head that named any. */
  validators: ValidatorSet | undefined

  constructor(parts: ChainApiParts, find = validatorFinder(parts.config)) {
    this.#parts = parts
    this.#find = find
  }

  /** Returns Trellis' key for a validator, or the text itself if the validator is not part of the testnet. */
  readonly keyOf = (validator: string): string => this.#find(validator) ?? validator

  /** Returns the head that an answer describes, and updates `validators` if the answer names another set. */
  head(answer: ClientAnswer): ClientHead {
    const { height, hash, version, finalized, problem, chainId, stateRoot: root, validators: weights } = answer
    const members = Object.entries(weights ?? {})
      .flatMap(([name, weight]) => (weight > 0 ? [{ key: this.keyOf(name), weight }] : []))
      .sort((a, b) => a.key.localeCompare(b.key))
    if (weights && !isDeepStrictEqual(members, this.validators?.members))
      this.validators = { fromHeight: height + 1, members }
    const always = {
      height,
      version,
      ...(finalized && { finalized }),
      ...(problem && { problem: problem.slice(0, MAX_PROBLEM_CHARS) }),
      ...(chainId && { parameters: { chainId } }),
    }
    if (height === 0 || !hash) return always
    return { ...always, hash, ...(root && { state: { height, hash, root } }) }
  }

  block(block: ClientAnswer['blocks'][number]): ClientBlock {
    const { hash, parent, height, time, producer, nextProposer, transactions, signers, doubleSigners } = block
    const allValidators = () =>
      new Set([
        ...this.#parts.config.nodes.flatMap(({ validator }) => validator ?? []),
        ...(this.validators?.members.map(({ key }) => key) ?? []),
      ])
    return {
      hash,
      parent,
      height,
      timestamp: time,
      producer: this.#find(producer) ?? '',
      ...(!producer && { isAnonymous: true }),
      ...(nextProposer && { nextProposer: this.keyOf(nextProposer) }),
      transactionCount: transactions.length,
      ...(signers && { unsigned: [...allValidators().difference(new Set(signers.map(this.keyOf)))] }),
      equivocations: doubleSigners.map(signer => ({ producer: this.keyOf(signer), height })),
    }
  }

  consensus({ height, consensus }: ClientAnswer): ConsensusRound | undefined {
    const missing = consensus?.missing?.map(validator => validatorName(this.#parts.config, this.keyOf(validator)))
    return consensus && { ...consensus, height: consensus.height ?? height + 1, missing }
  }

  /**
   * Returns the peers that the answer lists by name, identity or address. Without such a list, it returns the
   * connections that the sidecar sees.
   */
  peers(answer: ClientAnswer | undefined): readonly ClientPeer[] | undefined {
    const { config, connections, peerAt } = this.#parts
    const seenConnections = connections()
    const peerOf = (text: string): ClientPeer => {
      const id = findPeer(config, text) ?? peerAt(text) ?? text
      return seenConnections?.find(peer => peer.id === id) ?? { id, address: text, direction: 'outbound' }
    }
    return answer?.peers?.map(peerOf) ?? seenConnections
  }
}
