// Defines the questions that `init` asks about what it cannot find out. It never learns a promise by injecting a fault,
// because what the fault shows may be the bug.
import type { ChainPromises } from '../../api/testnet/promises.ts'
import type { ConsensusKind } from '../../clients/observer/study/api-study.ts'

interface Consensus {
  readonly meaning: string
  readonly finality: ChainPromises['finality']
  /** `turns` is promised only if the blocks show that the validators take turns. */
  readonly blocks?: ChainPromises['blocks']
  /** This is absent if the quorum is two thirds. */
  readonly quorum?: '1/2'
}

export const consensusKinds: Readonly<Record<ConsensusKind, Consensus>> = {
  bft: {
    meaning: 'a block is final at once, with more than two thirds of the votes',
    finality: 'instant',
    blocks: 'turns',
  },
  raft: {
    meaning: 'one leader makes the blocks, and each is final at once, with more than half of the votes',
    finality: 'instant',
    blocks: 'leader',
    quorum: '1/2',
  },
  later: { meaning: 'a block becomes final later, and the nodes report which one is', finality: 'reported' },
  authority: {
    meaning: 'signers take turns while more than half of them run, and no block is final, as with Clique',
    finality: 'none',
    blocks: 'turns',
    quorum: '1/2',
  },
  work: { meaning: 'any miner finds a block by chance, and no block is final', finality: 'none', blocks: 'lottery' },
}

export const crashPromises = {
  finalized: 'each node keeps its final blocks',
  blocks: 'also every other block that the nodes had agreed on remains',
  nothing: 'a node may lose any block, so durability is not tested',
} satisfies Partial<Record<ChainPromises['survivesCrash'], string>>

/** Holds the answers that the user has given with flags. They apply to the largest chain. */
export interface InitAnswers {
  readonly consensus?: ConsensusKind | undefined
  readonly survivesCrash?: keyof typeof crashPromises | undefined
  /** These are node names, separated by commas. */
  readonly validators?: string | undefined
  readonly accountKey?: string | undefined
}

export interface InitQuestion {
  readonly text: string
  /** These are the possible answers, each with its meaning. They are absent if the answer is free text. */
  readonly choices?: Readonly<Record<string, string>>
  /** This is taken if the user does not answer. An empty guess means none. */
  readonly guess: string
  /** Returns what is wrong with an answer, and the fix. */
  problemWith?(answer: string): string | undefined
}

/** Asks a question. Returns a valid answer, or undefined to take the guess. */
export type Asker = (question: InitQuestion) => Promise<string | undefined>
