// Reads what the validators of a beacon chain did: who missed a slot, who voted, and who was slashed. What a client
// does not say stays absent, so that no verdict takes it for "nobody".
import { z } from 'zod'
import type { Genesis } from '../../api/configs/node-config.ts'
import type { MissedSlot, Participation } from '../../api/observing/observation.ts'
import { dropOldest } from '../../foundation/bounded-map.ts'
import type { CountedBlock, CountedBlocks } from '../generic/counted-blocks.ts'
import type { ClientBlock } from '../observer/chain-api.ts'
import { type AskBeacon, decimal, headerSchema, prefixedHash, withData } from './beacon-requests.ts'

/** This many lists of proposers are kept, which covers a few epochs of a few branches. */
const MAX_DUTY_LISTS = 16
/** A validator has this flag if it voted in time for the right checkpoint (consensus-specs, altair/beacon-chain.md). */
const TIMELY_TARGET = 0b010

const dutiesSchema = z.object({
  dependent_root: prefixedHash,
  data: z.array(z.object({ slot: decimal, validator_index: decimal })),
})
const attestation = z.object({ attesting_indices: z.array(decimal) })
const bodySchema = withData(
  z.object({
    message: z.object({
      body: z.object({
        proposer_slashings: z.array(
          z.object({ signed_header_1: z.object({ message: z.object({ proposer_index: decimal }) }) }),
        ),
        attester_slashings: z.array(z.object({ attestation_1: attestation, attestation_2: attestation })),
      }),
    }),
  }),
)
/** The API writes "never" as the largest number of 64 bits. */
const epochOrNever = z.string().regex(/^\d+$/).transform(Number)
const stateSchema = withData(
  z.object({
    validators: z.array(
      z.object({ effective_balance: decimal, activation_epoch: epochOrNever, exit_epoch: epochOrNever }),
    ),
    previous_epoch_participation: z.array(z.coerce.number().int()),
  }),
)

/** Returns the public key of the node that has a validator; undefined when that is not known. */
export type OwnerOf = (index: number) => string | undefined

/**
 * Returns a function that maps validators to nodes, because the API does not say where a validator runs. If the weights
 * add up to the number of validators, each node is taken to have as many as its weight, in order.
 */
export function ownersOf(nodes: Genesis['validators'], validators: number): OwnerOf {
  let end = 0
  const ranges = nodes.map(({ publicKey, weight }) => {
    end += weight
    return { publicKey, end }
  })
  return index => (end === validators ? ranges.find(range => index < range.end)?.publicKey : undefined)
}

export interface BeaconChain {
  readonly slotsPerEpoch: number
  /** Returns when a slot begins, in milliseconds since 1970. */
  readonly timeOf: (slot: number) => number
  readonly ownerOf: OwnerOf
}

export type ValidatorWork = Pick<ClientBlock, 'missed' | 'nextProposer' | 'participation' | 'equivocations'>

export class BeaconValidators {
  readonly #ask: AskBeacon
  readonly #chain: BeaconChain
  readonly #known: Pick<CountedBlocks, 'get'>
  /**
   * This has the proposers by slot for each `#dutyKey`. They must be kept, because clients serve them only for the
   * present.
   */
  readonly #duties = new Map<string, ReadonlyMap<number, number>>()

  constructor(ask: AskBeacon, chain: BeaconChain, known: Pick<CountedBlocks, 'get'>) {
    this.#ask = ask
    this.#chain = chain
    this.#known = known
  }

  /** Reads the proposers of the epoch of a new head, unless they are known. A client that syncs has none. */
  async readDuties(head: CountedBlock): Promise<void> {
    const epoch = this.#epochOf(head.slot)
    const key = this.#dutyKey(epoch, head)
    if (key === undefined || this.#duties.has(key)) return
    const answer = await this.#ask(dutiesSchema, `v1/validator/duties/proposer/${epoch}`).catch(() => undefined)
    if (!answer) return
    const proposers = new Map(answer.data.map(({ slot, validator_index }) => [slot, validator_index]))
    this.#duties.set(`${epoch} ${answer.dependent_root}`, proposers)
    dropOldest(this.#duties, MAX_DUTY_LISTS)
  }

  /** Returns what the client says about a block. Never rejects. */
  async workIn(block: CountedBlock): Promise<ValidatorWork> {
    const missed = this.#missedBefore(block)
    const nextProposer = this.#proposerOf(block.slot + 1, block)
    const [equivocations, participation] = await Promise.all([
      this.#slashedIn(block).catch(() => undefined),
      this.#participationAt(block).catch(() => undefined),
    ])
    return {
      ...(missed.length > 0 && { missed }),
      ...(nextProposer !== undefined && { nextProposer }),
      ...(equivocations?.length && { equivocations }),
      ...(participation && { participation }),
    }
  }

  #epochOf(slot: number): number {
    return Math.floor(slot / this.#chain.slotsPerEpoch)
  }

  /**
   * Returns the key of an epoch's proposers on one branch. They depend on the last block before the epoch, so each
   * branch has its own.
   */
  #dutyKey(epoch: number, descendant: CountedBlock): string | undefined {
    let block: CountedBlock | undefined = descendant
    while (block && this.#epochOf(block.slot) >= epoch) block = this.#known.get(block.parent)
    return block && `${epoch} ${block.hash}`
  }

  /** Returns who has the duty in a slot on the branch of this block; undefined when that is not known. */
  #proposerOf(slot: number, block: CountedBlock): string | undefined {
    const index = this.#duties.get(this.#dutyKey(this.#epochOf(slot), block) ?? '')?.get(slot)
    return index === undefined ? undefined : this.#chain.ownerOf(index)
  }

  /** Returns the empty slots between a block and its parent whose proposers are known, for at most two epochs. */
  #missedBefore(block: CountedBlock): MissedSlot[] {
    const { slotsPerEpoch, timeOf } = this.#chain
    const parentSlot = this.#known.get(block.parent)?.slot ?? block.slot
    const missed: MissedSlot[] = []
    for (let slot = Math.max(parentSlot + 1, block.slot - 2 * slotsPerEpoch); slot < block.slot; slot++) {
      const producer = this.#proposerOf(slot, block)
      if (producer !== undefined) missed.push({ at: timeOf(slot), producer })
    }
    return missed
  }

  /** Returns the validators whose slashings a block contains. */
  async #slashedIn({ hash, height }: CountedBlock): Promise<ValidatorWork['equivocations']> {
    const { body } = (await this.#ask(bodySchema, `v2/beacon/blocks/0x${hash}`)).data.message
    const indices = [
      ...body.proposer_slashings.map(({ signed_header_1 }) => signed_header_1.message.proposer_index),
      ...body.attester_slashings.flatMap(({ attestation_1: first, attestation_2: second }) => [
        ...new Set(first.attesting_indices).intersection(new Set(second.attesting_indices)),
      ]),
    ]
    const producers = new Set(indices.map(index => this.#chain.ownerOf(index) ?? `validator ${index}`))
    return [...producers].map(producer => ({ producer, height }))
  }

  /**
   * Returns the participation in the epoch whose count this block closes, if there is one. Blocks may include votes for
   * epoch 5 until epoch 6 ends. So the first block after epoch 6 reads the count of epoch 5 from the state of its
   * parent.
   */
  async #participationAt(block: CountedBlock): Promise<Participation | undefined> {
    const { slotsPerEpoch, timeOf, ownerOf } = this.#chain
    const parent = this.#known.get(block.parent)
    const epoch = this.#epochOf(parent?.slot ?? 0) - 1
    if (epoch < 0 || this.#epochOf(block.slot) === epoch + 1) return undefined
    const { state_root } = (await this.#ask(headerSchema, `v1/beacon/headers/0x${block.parent}`)).data.header.message
    const { data } = await this.#ask(stateSchema, `v2/debug/beacon/states/0x${state_root}`)
    const active = data.validators.flatMap(({ activation_epoch, exit_epoch, effective_balance: stake }, index) => {
      const hasVoted = ((data.previous_epoch_participation[index] ?? 0) & TIMELY_TARGET) !== 0
      return activation_epoch <= epoch && epoch < exit_epoch ? [{ owner: ownerOf(index), stake, hasVoted }] : []
    })
    const voters = active.filter(({ hasVoted }) => hasVoted)
    const stakeOf = (validatorList: typeof active): number => validatorList.reduce((sum, { stake }) => sum + stake, 0)
    const ownersAmong = (validatorList: typeof active) => new Set(validatorList.flatMap(({ owner }) => owner ?? []))
    const owners = ownersAmong(active)
    return {
      epoch,
      beganAt: timeOf(epoch * slotsPerEpoch),
      share: stakeOf(voters) / Math.max(1, stakeOf(active)),
      ...(owners.size > 0 && { absent: [...owners.difference(ownersAmong(voters))] }),
    }
  }
}
