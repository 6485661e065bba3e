// Observes an existing chain for `trellis init`, to learn its block interval, consensus, validators, funded accounts
// and data folders. It uses the same API reader as a run, and changes nothing.
import type { StandardApi } from '../../api/client/client-api.ts'
import { loadCalendarStudy, loadStudy } from '../../clients/families/studies.ts'
import type { ChainApi } from '../../clients/observer/chain-api.ts'
import { configAt } from '../../clients/observer/listed/configs.ts'
import { createReader } from '../../clients/observer/listed/identify.ts'
import type { ApiStudy } from '../../clients/observer/study/api-study.ts'
import { pause } from '../../foundation/async/pause.ts'
import type { UsedFiles } from '../../local/containers/used-files.ts'
import type { FoundChain, FoundNode } from './chains.ts'
import { type BlockInterval, blockIntervalIn, type ChainFindings, type StudiedNode } from './findings.ts'
import { findKeyFile, findOwnData } from './own-files.ts'
import type { NodeSource } from './source.ts'
import { ROUND_MS, type WaitTerms } from './wait.ts'

const BLOCKS_WITHIN_MS = 60_000
/**
 * `init` waits for at least this many blocks, because the first ones are slow and the later ones must show the
 * interval.
 */
const LEAST_BLOCKS = 6
const MAX_BLOCKS = 40

/**
 * Returns what the chain and its containers show. If the chain cannot be read, the findings have the `problem`.
 * @throws the signal's reason
 */
export async function studyChain(chain: FoundChain, source: NodeSource, terms: WaitTerms): Promise<ChainFindings> {
  const standard = chain.nodes[0].node?.probe.standard
  const study = standard && (await loadStudy(standard))
  const seen: Partial<ChainFindings> = standard
    ? await readChain(chain, standard, study, source, terms).catch((error: Error) => ({ problem: error.message }))
    : {}
  terms.signal.throwIfAborted()
  const { nodes = chain.nodes, signs } = seen
  const validators = signs?.validators ?? signs?.producers ?? []
  // A client with two keys may report the one that it uses for peers, and so seem to be no validator.
  const unclaimed = validators.filter(each => each && !nodes.some((node: StudiedNode) => node.validator === each))
  const validatorIn = (text: string) => unclaimed.find(each => each === study?.validatorIn?.(text))
  const mayHideKey = ({ validator, weight }: StudiedNode): boolean => !validator || weight === 0
  const hasSilentNodes = unclaimed.length > 0 && nodes.some(mayHideKey)
  const mayWipe = source.selection.kind === 'compose'
  // By now each node has opened the files of its chain.
  const files = mayWipe || hasSilentNodes ? await findFiles(chain, source) : new Map<string, UsedFiles>()

  function withFiles(node: StudiedNode): StudiedNode {
    const nodeFiles = files.get(node.name)
    const weight = node.weight ?? node.node?.weight
    if (!nodeFiles) return { ...node, weight }
    const others = [...files.values()].filter(each => each !== nodeFiles)
    const otherMounts = source.members.flatMap(({ name, mounts = [] }) => (name === node.name ? [] : mounts))
    const key = mayHideKey(node) ? findKeyFile(nodeFiles, others, validatorIn) : undefined
    return {
      ...node,
      weight,
      ...(key && { validator: key.validator, keyFile: key.path, weight: 1 }),
      data: mayWipe ? findOwnData(nodeFiles, others, otherMounts) : undefined,
    }
  }
  const [first, ...others] = nodes
  return { ...chain, ...seen, nodes: [withFiles(first), ...others.map(withFiles)] }
}

/**
 * Finds the files that each node uses. It skips a container that has ended, or that the engine lets no helper inspect.
 */
async function findFiles({ nodes }: FoundChain, { members }: NodeSource): Promise<Map<string, UsedFiles>> {
  const files = new Map<string, UsedFiles>()
  for (const { name, usedFiles } of members.filter(member => nodes.some(node => node.name === member.name))) {
    const used = await usedFiles?.().catch(() => undefined)
    if (used) files.set(name, used)
  }
  return files
}

/** Reads through the nodes' API everything that the findings need. It throws if the chain cannot be read. */
async function readChain(
  { nodes }: FoundChain,
  standard: StandardApi,
  study: ApiStudy | undefined,
  source: NodeSource,
  terms: WaitTerms,
): Promise<Partial<ChainFindings>> {
  const configOf = ({ name, url = '', isForwarded }: FoundNode) => configAt(name, { standard, url }, isForwarded)
  const readerOf = (node: FoundNode) => createReader(configOf(node), terms.signal)
  async function identified(node: FoundNode): Promise<StudiedNode> {
    const identity = await (await readerOf(node)).identity?.()
    if (!identity) return node
    // If validators sign the block headers, as with Clique or IBFT, the reader gives them all the same weight.
    return { ...node, validator: identity.validator, weight: node.node?.weight ?? (identity.weight && 1) }
  }
  const [first, ...others] = nodes
  const config = configOf(first)
  const blocks = await watchBlocks(await readerOf(first), Math.max(LEAST_BLOCKS, nodes.length + 2), terms)
  const calendarStudy = await loadCalendarStudy(standard)
  const calendarTerms = { startsAnew: source.selection.kind === 'compose', files: () => source.files?.() ?? [] }
  return {
    blocks,
    nodes: [await identified(first), ...(await Promise.all(others.map(identified)))],
    signs: await study?.consensus?.(config, MAX_BLOCKS),
    // The file works without a calendar.
    periods: await calendarStudy?.(config, calendarTerms).catch(() => undefined),
    payer: await study?.findPayer(config, [...study.publicSecrets, ...(source.secrets?.() ?? [])]),
    payerWith: study && (secret => study.findPayer(config, [{ secret, origin: 'the one that you gave' }])),
  }
}

/** Waits for a new block, and until the chain is long enough for each validator to have had its turn. */
async function watchBlocks(
  reader: ChainApi,
  wanted: number,
  { waitMs = BLOCKS_WITHIN_MS, progress, signal }: WaitTerms,
): Promise<NonNullable<ChainFindings['blocks']>> {
  const deadline = Date.now() + waitMs
  const before = await reader.head()
  let head = before
  let interval: BlockInterval | undefined
  while (Date.now() < deadline && !signal.aborted) {
    progress.update(`watching the chain, which is at height ${head.height}`)
    await pause(ROUND_MS, signal)
    head = await reader.head()
    if (head.height === before.height || head.height < wanted) continue
    const blocks = await reader.blocks(Math.max(2, head.height - MAX_BLOCKS + 1), head.height)
    interval = blockIntervalIn(blocks.flatMap(({ timestamp }) => timestamp ?? []))
    if (interval?.isEven || blocks.length === MAX_BLOCKS) break
  }
  return { isGrowing: head.height > before.height, interval, hasStateRoot: head.state !== undefined }
}
