// The interface through which the read API gets its data. The operator implements it with its informer stores and its
// node poller.

import type { NodeView, TestnetView } from '../../api/cluster/read-api.ts'
import type { Branch } from '../../api/observing/branch.ts'

export interface TestnetName {
  readonly namespace: string
  readonly name: string
}

export interface ReadSource {
  /** Returns why this process cannot answer yet, for example because a list is missing, or undefined if it can. */
  unready(): string | undefined
  /** Returns all Testnets that this operator serves. */
  testnets(): readonly TestnetView[]
  /** Returns one Testnet, or undefined if it does not exist. */
  testnet(of: TestnetName): TestnetView | undefined
  /** Resolves when this process has polled the Testnet's nodes once. Takes a few seconds at most. */
  polled(of: TestnetName): Promise<void>
  /** Returns all nodes in the Testnet's spec in the order of its groups, or undefined if there is no such Testnet. */
  nodes(of: TestnetName): readonly NodeView[] | undefined
  heads(of: TestnetName): readonly Branch[] | undefined
  /**
   * Calls `onChange` whenever the answers about the Testnet may have changed: after changes to it or its pods, and
   * after poll rounds. It may call often, but not before `subscribe` has returned. Returns the function that ends
   * the subscription.
   */
  subscribe(of: TestnetName, onChange: () => void): () => void
}
