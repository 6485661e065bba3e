// The network stack of a node in a testnet with NAT (docs/how-it-works/built-in-node.md). Other nodes do not load
// this module.
import { steadyNow } from '../../runtime/clock.ts'
import type { Stack, Traversal } from '../port/stack.ts'
import type { AnyStackOptions, createStack } from '../stacks/create.ts'
import { DialBack } from './dial-back.ts'
import { HoleOpener } from './hole-opener.ts'
import { Nat } from './nat.ts'

export interface TraversingStack {
  readonly stack: Stack
  readonly traversal?: Traversal
  /** The NAT is undefined for a reachable node. */
  readonly nat?: Nat | undefined
}

/** Creates the stack, behind a NAT if the configuration says so, with the stack's own traversal or with dial-back. */
export async function createTraversingStack(
  baseOptions: AnyStackOptions,
  create: typeof createStack,
): Promise<TraversingStack> {
  const { config, wrapTransport = factory => factory } = baseOptions
  const nat = config.nat === 'inside' ? new Nat(steadyNow) : undefined
  const options: AnyStackOptions = nat
    ? { ...baseOptions, wrapTransport: factory => nat.wrap(wrapTransport(factory)) }
    : baseOptions
  const stack = await create(options)
  const traversal =
    stack.traversal ??
    new DialBack({ stack, port: config.listen.p2p, opener: nat && new HoleOpener(options), now: steadyNow })
  return { stack, traversal, nat }
}
