// Tells the user of `init` which checks a run on the written Testnet will make, and what each of the other checks
// needs.
import { promisesOfProtocol } from '../../api/testnet/promises.ts'
import { fractionParts } from '../../api/values/units.ts'
import { hasQuorum } from '../../chaos/model/chain/quorum.ts'
import { describeApi } from '../../clients/families/specs.ts'
import { listed } from '../../foundation/text/listed.ts'
import { abridged } from '../../foundation/text/truncated.ts'
import { type CheckRow, missing, ok, without } from '../check/row.ts'
import type { ProbedMember } from './chains.ts'
import type { ChainDraft } from './draft.ts'
import type { NodeSelection } from './source.ts'

type Kind = NodeSelection['kind']

const MAX_WORDS_CHARS = 200

/** Returns a row for each check. A row is `missing` if no run can pass until the user has acted. */
export function plannedCheckRows(draft: ChainDraft, { kind }: NodeSelection): CheckRow[] {
  return [
    ...readingRows(draft),
    forksRow(draft),
    stateRow(draft),
    validatorsRow(draft, kind),
    ...(kind === 'urls'
      ? [without('faults', 'Trellis cannot act on a URL', 'write `commands` (docs/guides/attach.md)')]
      : []),
    durabilityRow(draft, kind),
    wipeRow(draft, kind),
    workloadRow(draft, kind),
  ]
}

/** Returns a row for each service that has ended with an error, because it may have been a node. */
export function failureRows(members: readonly ProbedMember[]): CheckRow[] {
  return members.flatMap(({ name, ending }) => {
    if (!ending?.isError) return []
    const lastLine = ending.lines.at(-1)
    const lastWords = lastLine ? `: ${abridged(lastLine, MAX_WORDS_CHARS)}` : ''
    return without(name, `it ended with an error${lastWords}`, 'if it is a node, correct that and run init again')
  })
}

/**
 * Returns a promise of the chain: the one in the file, or else that of its API or preset. `basis` names the source, and
 * says if it is a guess.
 */
function promiseOf({ settings, api }: ChainDraft, field: 'finality' | 'survivesCrash') {
  const { value = promisesOfProtocol[api?.standard ?? 'exec'][field], note } = settings.get(`promises.${field}`) ?? {}
  const shown = api?.preset && !settings.has(`promises.${field}`) ? `the preset ${api.preset}` : `${field}: ${value}`
  return { value, basis: `(${shown}${note?.startsWith('guessed') ? ', guessed' : ''})` }
}

/** Returns a row if Trellis cannot read the chain's blocks, or has seen no new one. */
function readingRows({ api, nodes: [first], blocks, problem, settings }: ChainDraft): CheckRow[] {
  const fix = 'complete the lines that are marked FILL IN'
  if (first.needsCredentials) return [missing('blocks', 'the API asks for credentials', fix)]
  if (!api) return [missing('blocks', 'no standard API answers', fix)]
  if (problem)
    return [missing('blocks', `they could not be read: ${problem}`, 'run init again when the nodes are ready')]
  const isIdle = (api.waitsForTransactions || blocks?.isGrowing === false) && !settings.has('promises.emptyBlocks')
  return isIdle
    ? [missing('blocks', 'no new one came', 'keep a miner or a workload running, or give init more time with --wait')]
    : []
}

function forksRow(draft: ChainDraft): CheckRow {
  const { value, basis } = promiseOf(draft, 'finality')
  const what = value === 'none' ? 'the nodes must agree on one chain again' : 'conflicting final blocks fail a run'
  return ok('forks', `${what} ${basis}`)
}

function stateRow({ blocks }: ChainDraft): CheckRow {
  if (blocks?.hasStateRoot) return ok('state', 'the nodes must have the same state root after each block')
  return without('state', 'no state root was seen', 'name it in `api.head.stateRoot`, if the API has one')
}

function validatorsRow({ namesProducers, api, signs, validators }: ChainDraft, kind: Kind): CheckRow {
  if (namesProducers && validators.value.length > 0)
    return ok('validators', `${listed(validators.value)} must make blocks again`)
  if (!api || signs?.producers.includes(undefined))
    return without('validators', 'no block names its producer', 'name that field in `api.block.producer`')
  const fix = kind === 'urls' ? 'give each node its `validator`' : 'write `validators` beside the `port` of each group'
  const keyFile = describeApi(api.standard).readsKeyFile && kind !== 'urls' && kind !== 'pods' ? ', or `keyFiles`' : ''
  return without('validators', 'the nodes do not say which validator they are', fix + keyFile)
}

function durabilityRow(draft: ChainDraft, kind: Kind): CheckRow {
  const { value, basis } = promiseOf(draft, 'survivesCrash')
  if (value === 'nothing')
    return without(
      'durability',
      'the chain promises nothing after a crash',
      'change `promises.survivesCrash` if it does',
    )
  if (kind === 'urls')
    return without('durability', 'no node can be killed', 'write `commands.kill` and `commands.start`')
  return ok(
    'durability',
    `blocks must survive ${kind === 'compose' ? 'kills and power losses' : 'a kill of all nodes'} ${basis}`,
  )
}

/**
 * Tells whether the chain loses its quorum even if only its smallest validator is missing. Unless all weights are
 * known, they count as equal.
 */
function needsAllValidators(draft: ChainDraft): boolean {
  if (promiseOf(draft, 'finality').value !== 'instant') return false
  const known = draft.nodes.flatMap(({ name, weight = 0 }) => (draft.validators.value.includes(name) ? weight : []))
  const weights = known.includes(0) ? known.map(() => 1) : known
  const total = weights.reduce((sum, weight) => sum + weight, 0)
  const quorum = fractionParts(String(draft.settings.get('finality.quorum')?.value ?? '2/3'))
  return total > 0 && !hasQuorum(total - Math.min(...weights), total, { finality: 'instant', quorum })
}

function wipeRow(draft: ChainDraft, kind: Kind): CheckRow {
  const { nodes } = draft
  if (kind !== 'compose')
    return without('wipe', 'Trellis deletes no data of nodes that already run', 'let it start them from a Compose file')
  const unknown = nodes.flatMap(({ name, data }) => (data?.isWipeable ? [] : name))
  const remark = needsAllValidators(draft)
    ? '; only in your own experiments, because the quorum can spare no validator'
    : ''
  if (unknown.length === 0) return ok('wipe', `a node must sync again after it has lost its data${remark}`)
  return without('wipe', `the data of ${listed(unknown)} were not found`, 'name their folders in `client.dataPaths`')
}

function workloadRow({ api, payer, hasEmptyAccount }: ChainDraft, kind: Kind): CheckRow {
  const paid = {
    accounts: 'a funded account pays',
    node: 'the nodes pay with their own keys',
    free: 'it costs nothing',
  }
  if (payer) return ok('workload', `no transaction may be lost; ${paid[payer.kind]}`)
  if (!api && kind === 'compose') return ok('workload', 'no transaction may be lost, once `submit` is filled in')
  if (!describeApi(api?.standard).paysFromAccounts)
    return without(
      'workload',
      'Trellis has no way to send transactions',
      'write `client.exec.submit` (docs/guides/workload.md)',
    )
  const reason = hasEmptyAccount ? 'the key that you gave has no funds' : 'no funded account has a known key'
  return without(
    'workload',
    reason,
    'fund one in the genesis and give its key to --account-key, or write `client.exec.submit`',
  )
}
