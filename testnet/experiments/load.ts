// Derives from a Testnet the *workload* of its runs, which is the transactions that a run sends and checks.

import { TRANSACTION_OVERHEAD_BYTES } from '../../api/check/chain.ts'
import { apiSettingsOf } from '../../api/client/client-api.ts'
import { hasOwnQuery, sendsTransactions } from '../../api/client/exec.ts'
import type { RuleViolation } from '../../api/parsing/errors.ts'
import { hasListedNodes, isAttached } from '../../api/testnet/attached.ts'
import { generatorOptionsOf } from '../../api/testnet/generator-options.ts'
import { attachedLoadLimit, builtInLoad, type Testnet } from '../../api/testnet/testnet.ts'
import { byteCount } from '../../api/values/units.ts'
import type { ChaosExperiment } from '../../chaos/experiment/schema.ts'
import type { LoadFacts } from '../../chaos/model/load.ts'
import { describeApi, executionSpecs } from '../../clients/families/specs.ts'
import type { ExpandedTestnet, NodeSpec } from '../spec.ts'

/**
 * Each of these limits gives a rate of transactions, and the default rate is the lowest of them. Every node handles
 * every transaction, so `perSecondAtAllNodes` is divided by the number of nodes.
 */
const MODEST = { perSecond: 5, perBlock: 20, shareOfBlock: 0.25, perSecondAtAllNodes: 50 }

/**
 * Returns the rate and size of the workload's transactions, who pays for them, and why there are none if Trellis cannot
 * send any.
 */
export function loadFactsOf({ spec }: Testnet, nodes: readonly NodeSpec[], blockIntervalMs: number): LoadFacts {
  const asked = spec.load ?? (nodes.some(({ role }) => role === 'load') ? builtInLoad : undefined)
  const payloadBytes = byteCount((asked ?? builtInLoad).payload)
  const fitting = byteCount(spec.chain.maxBlockBytes) / (TRANSACTION_OVERHEAD_BYTES + payloadBytes)
  const byBlocks = (1_000 * Math.min(MODEST.perBlock, MODEST.shareOfBlock * fitting)) / blockIntervalMs
  const limit = isAttached(spec) ? { ...attachedLoadLimit, ...asked?.limit } : asked?.limit
  const whyNoSending = explainNoSending(spec, nodes)
  const payers = findPayers(spec)
  const bridgePayers = (spec.bridges ?? []).flatMap(({ name, ibc }) =>
    ibc ? `the last funded account at each end of the bridge ${name}` : [],
  )
  return {
    ...(asked && { rate: asked.rate }),
    modestRate: Math.min(MODEST.perSecond, byBlocks, MODEST.perSecondAtAllNodes / nodes.length),
    payloadBytes,
    ...(asked && !hasListedNodes(spec) && { senders: nodes.flatMap(({ name, load }) => (load ? name : [])) }),
    ...(limit && { limit }),
    ...(whyNoSending && { whyNoSending }),
    ...generatorFactsOf(spec, nodes),
    ...(payers && { payers }),
    ...(bridgePayers.length > 0 && { bridgePayers }),
  }
}

/**
 * Returns the options for generated transactions, or why they are not allowed. Returns neither if no client has a
 * generator.
 */
function generatorFactsOf(
  spec: Testnet['spec'],
  nodes: readonly NodeSpec[],
): Pick<LoadFacts, 'generator' | 'whyNoGenerator'> {
  const { execution } = spec.chain
  const hasGenerator = nodes.some(({ client }) => {
    const { api, submit, accounts = [] } = client?.settings.exec ?? {}
    const reader = execution
      ? executionSpecs[execution]
      : describeApi(api ? apiSettingsOf(api).standard : client?.client.api)
    return !submit && (reader.hasGenerator === 'with-accounts' ? accounts.length > 0 : reader.hasGenerator)
  })
  if (!hasGenerator) return {}
  if (isAttached(spec) && !spec.load?.generator)
    return {
      whyNoGenerator:
        'generated transactions may halt a chain, so nodes that already run get them only on request; write `generator: {}` in `spec.load`',
    }
  return { generator: generatorOptionsOf(spec.load?.generator) }
}

/**
 * Returns a text that names the user's accounts from which the workload spends. Only `protocol: exec` needs such
 * accounts, because for a built-in protocol Trellis funds its own in the genesis.
 */
function findPayers({ chain, groups }: Testnet['spec']): string | undefined {
  if (chain.protocol !== 'exec') return undefined
  const payers = groups.flatMap(({ client }) => {
    const { api, accounts = [], submit } = client?.exec ?? {}
    const { standard, startingBlocks = false } = apiSettingsOf(api)
    const addresses = accounts.map(({ address }) => address)
    return (!submit && describeApi(standard).payers?.({ addresses, startingBlocks })) || []
  })
  return [...new Set(payers)].join(', and ') || undefined
}

/** Returns why Trellis sends no transactions to this testnet, as `REASON; FIX`. Returns undefined if it can send. */
function explainNoSending(spec: Testnet['spec'], nodes: readonly NodeSpec[]): string | undefined {
  if (spec.load?.rate === 0) return 'the workload is off; raise spec.load.rate'
  if (isAttached(spec) && !spec.load) return 'nodes that already run get transactions only on request; write spec.load'
  if (nodes.some(({ client }) => client?.client.hasOtherApplication?.(client.settings)))
    return "Trellis does not know the transactions of the clients' application; give its clients `exec.submit`"
  // If the file has its own query, the preset sends no transactions. That query may not list the transactions of a
  // block, and they would then all count as lost.
  const takesAny = nodes.some(({ client }) => {
    const exec = client?.settings.exec
    return sendsTransactions(exec) || (spec.chain.protocol !== 'exec' && !hasOwnQuery(exec))
  })
  return takesAny ? undefined : 'Trellis cannot create transactions for this chain; give its clients `exec.submit`'
}

/** Refuses a limit on lost transactions where none are sent. A portable experiment drops that limit instead. */
export function checkLossLimit({ spec }: ChaosExperiment, { name, load }: ExpandedTestnet): RuleViolation[] {
  if (spec.workload || load.whyNoSending === undefined) return []
  if (spec.heal.lostTransactions === undefined || spec.portable) return []
  const message = `cannot be measured, because Trellis cannot send transactions to ${name}`
  return [
    {
      path: ['spec', 'heal', 'lostTransactions'],
      message,
      fix: `${load.whyNoSending.split('; ')[1]}, or remove this limit`,
    },
  ]
}
