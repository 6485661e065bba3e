// Rules of a Testnet's chain and load: the size of genesis, and that a transaction fits into a block.
import type { RuleViolation } from '../parsing/errors.ts'
import { MAX_GENESIS_ACCOUNTS } from '../testnet/genesis-limits.ts'
import {
  builtInLoad,
  DAG_STACK,
  FUNDED_RUN_ACCOUNTS,
  MAX_DEFAULT_SENDERS,
  runsClients,
  sendsByDefault,
  type Testnet,
} from '../testnet/testnet.ts'
import { byteCount } from '../values/units.ts'

/** A block body with one transaction without a payload has this size. node/chain/bounds.ts lists its parts. */
export const TRANSACTION_OVERHEAD_BYTES = 164

/**
 * Checks that the consensus fits the stack, that the genesis can hold all accounts, and that a transaction fits into a
 * block.
 */
export function checkChain({ spec }: Testnet): RuleViolation[] {
  const { consensus, genesis } = spec.chain
  const violations: RuleViolation[] = []
  const { stack } = spec.network
  if (consensus === 'dag' && stack !== DAG_STACK) {
    violations.push({
      path: ['spec', 'chain', 'consensus'],
      message: `\`dag\` needs a stack that synchronises DAGs, and ${stack} synchronises chains only`,
      fix: `write \`chain\`, or set spec.network.stack to ${DAG_STACK}`,
    })
  }
  const seen = new Set<string>()
  for (const [index, { address }] of genesis.accounts.entries()) {
    if (seen.has(address)) {
      violations.push({
        path: ['spec', 'chain', 'genesis', 'accounts', index, 'address'],
        message: 'is listed twice',
        fix: 'keep one of the two',
      })
    }
    seen.add(address)
  }
  const countOf = (groups: typeof spec.groups): number => groups.reduce((sum, { count }) => sum + count, 0)
  const defaultSenders =
    spec.load && runsClients(spec) ? Math.min(MAX_DEFAULT_SENDERS, countOf(spec.groups.filter(sendsByDefault))) : 0
  const loadNodes = countOf(spec.groups.filter(({ role }) => role === 'load')) || defaultSenders
  const generatedAccounts = loadNodes * (spec.load ?? builtInLoad).accounts + FUNDED_RUN_ACCOUNTS
  const accounts = generatedAccounts + genesis.accounts.length
  if (accounts > MAX_GENESIS_ACCOUNTS) {
    violations.push({
      path: ['spec', ...(spec.load ? ['load', 'accounts'] : ['groups'])],
      message: `${accounts} accounts in genesis are more than ${MAX_GENESIS_ACCOUNTS} (${loadNodes} load nodes have ${(spec.load ?? builtInLoad).accounts} each)`,
      fix: 'lower spec.load.accounts or the count of load nodes',
    })
  }
  const supply = generatedAccounts * genesis.balance + genesis.accounts.reduce((sum, { balance }) => sum + balance, 0)
  if (supply > Number.MAX_SAFE_INTEGER) {
    violations.push({
      path: ['spec', 'chain', 'genesis', 'balance'],
      message: `the balances of all accounts add up to more than ${Number.MAX_SAFE_INTEGER}`,
      fix: 'lower the balances',
    })
  }
  const transaction = TRANSACTION_OVERHEAD_BYTES + byteCount((spec.load ?? builtInLoad).payload)
  if (transaction > byteCount(spec.chain.maxBlockBytes)) {
    violations.push({
      path: ['spec', 'load', 'payload'],
      message: `a transaction would take ${transaction} bytes, and a block has room for ${spec.chain.maxBlockBytes}`,
      fix: 'lower it, or raise spec.chain.maxBlockBytes',
    })
  }
  return violations
}
