// What `init` cannot find out, and asks. A promise is never learned from a fault, because what a fault shows may be the bug.
import type { ChainPromises } from '../../api/testnet/promises.ts'
import type { ConsensusKind } from '../../clients/observer/study/api-study.ts'

interface Consensus {
  readonly meaning: string
  readonly finality: ChainPromises['finality']
  /** `turns` is promised only if the blocks show them. */
  readonly blocks?: ChainPromises['blocks']
  /** Absent for two thirds. */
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

/** The answers that flags have given. They are about the largest chain. */
export interface InitAnswers {
  readonly consensus?: ConsensusKind | undefined
  readonly survivesCrash?: keyof typeof crashPromises | undefined
  /** Their names, separated by commas. */
  readonly validators?: string | undefined
  readonly accountKey?: string | undefined
}

export interface InitQuestion {
  readonly text: string
  /** The possible answers, each with its meaning. Absent where the answer is a text. */
  readonly choices?: Readonly<Record<string, string>>
  /** It counts if nobody answers. Empty for nothing. */
  readonly guess: string
  /** Returns what is wrong with an answer, and the fix. */
  problemWith?(answer: string): string | undefined
}

/** Returns an answer without a problem, or undefined to take the guess. */
export type Asker = (question: InitQuestion) => Promise<string | undefined>
