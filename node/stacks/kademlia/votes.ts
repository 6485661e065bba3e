// Gossips votes. Unlike blocks and deploys they are sent whole, because a vote is little longer than its hash. Votes
// accepted within a short time are sent together, because all validators vote at a checkpoint at the same time.
import { createHash } from 'node:crypto'
import { Flood } from '../../gossip/flood.ts'
import type { PeerId, StackEvents } from '../../port/stack.ts'
import { gossipService, type NodeMessage } from './protocol/services.ts'
import { newsOptions, type Relays } from './relays.ts'

/** How long a vote waits for others. */
const GATHER_MS = 20
export const MAX_VOTES = 256

export interface VotesInit {
  readonly relays: Relays
  readonly events: Pick<StackEvents, 'onGossip' | 'onDuplicate'>
  readonly sender: NodeMessage
}

interface Batch {
  readonly votes: Buffer[]
  /** Peers that have all votes of the batch. */
  holders: PeerId[] | undefined
  readonly sent: Promise<number>
}

export class Votes {
  readonly #init: VotesInit
  /** Votes that have arrived, and from which peers. */
  readonly #seen = new Flood()
  #batch: Batch | undefined

  constructor(init: VotesInit) {
    this.#init = init
  }

  publish(vote: Uint8Array): Promise<number> {
    const id = idOf(vote)
    return this.#relay(Buffer.from(vote), [...(this.#seen.publish(id) ?? [])])
  }

  /** Handles a peer's votes, and returns whether some are new. They are relayed if the node accepts them. */
  announced(peer: PeerId, votes: readonly Buffer[]): boolean {
    const fresh = votes.filter(vote => {
      const id = idOf(vote)
      return !this.#seen.repeats(id, peer) && this.#seen.begin(id, peer)
    })
    for (const vote of fresh) void this.#validate(peer, vote)
    if (fresh.length === 0) this.#init.events.onDuplicate?.('vote')
    return fresh.length > 0
  }

  async #validate(peer: PeerId, vote: Buffer): Promise<void> {
    const id = idOf(vote)
    const holders = this.#seen.judged(id, await this.#init.events.onGossip('vote', vote, peer))
    if (holders !== null) await this.#relay(vote, [...holders])
  }

  /** Adds the vote to the current batch. Resolves, once that is sent, to the number of peers that called it new. */
  #relay(vote: Buffer, holders: readonly PeerId[]): Promise<number> {
    const batch = this.#batch ?? this.#openBatch()
    batch.votes.push(vote)
    batch.holders = batch.holders?.filter(peer => holders.includes(peer)) ?? [...holders]
    if (batch.votes.length === MAX_VOTES) this.#batch = undefined
    return batch.sent
  }

  #openBatch(): Batch {
    const sent = new Promise<number>(resolve => setTimeout(() => resolve(this.#send(batch)), GATHER_MS))
    const batch: Batch = { votes: [], holders: undefined, sent }
    this.#batch = batch
    return batch
  }

  #send(batch: Batch): Promise<number> {
    if (this.#batch === batch) this.#batch = undefined
    const { relays, sender } = this.#init
    const request = { sender, votes: batch.votes }
    return relays.spread(null, batch.holders ?? [], ({ channel }) =>
      channel.call(gossipService.NewVotes, request, newsOptions),
    )
  }
}

const idOf = (vote: Uint8Array): string => createHash('sha256').update(vote).digest('base64')
