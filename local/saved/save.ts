// `trellis save`: stops the nodes of a testnet at one head, copies their data, and starts them again. Many clients keep
// their newest blocks in memory until they are stopped in order.

import { constants, existsSync, lstatSync } from 'node:fs'
import { access, rename } from 'node:fs/promises'
import { dirname } from 'node:path'
import type { BlockRef, NodeStatus } from '../../api/observing/observation.ts'
import { mayForgetBlocks } from '../../api/testnet/promises.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { pause } from '../../foundation/async/pause.ts'
import { required } from '../../foundation/required.ts'
import { suggest } from '../../foundation/text/command-line.ts'
import { span } from '../../foundation/text/format.ts'
import { listed } from '../../foundation/text/listed.ts'
import { chainPromises } from '../../testnet/experiments/promises.ts'
import { upAdvice } from '../advice.ts'
import { fromSystemError, LocalError } from '../errors.ts'
import { awaitReady } from '../restart-node.ts'
import { claimTestnet } from '../state/experiment-claim.ts'
import { hasNamespaces, type NodeRecord, readRecord, stopGraceMs, type TestnetRecord } from '../state/record.ts'
import { draftOf } from '../state/temporary.ts'
import type { LocalTestnet } from '../state/testnets.ts'
import { askNodes } from '../supervisor/ask-nodes.ts'
import { controlNode } from '../supervisor/control-client.ts'
import { HOLD_LASTS_MS, openPart, packParts, stagingOf, whileRenewing } from './copy.ts'

const ONE_HEAD_WITHIN_MS = 30_000
const POLL_EVERY_MS = 50
/** On a chain without finality, a block counts as settled when this many blocks are on top of it. */
const SETTLED_DEPTH = 6

/**
 * Writes a new file, and resolves with the height of its head when the nodes are ready again. `testnets` is one
 * testnet, or all testnets of a YAML file in the order in which they stop.
 * @throws LocalError, and then leaves no file.
 */
export async function saveTestnets(
  testnets: readonly LocalTestnet[],
  path: string,
  progress: (text: string) => void,
  signal: AbortSignal,
): Promise<number> {
  for (const testnet of testnets) await checkSave(testnet, path)
  // A run claims all testnets of a file, so a claim on one of them is enough to keep runs away.
  const { name, folder } = required(testnets.at(-1), 'the last testnet')
  const claim = claimTestnet(folder, 'save')
  if (!('release' in claim))
    throw new LocalError('experiment-running', `${claim.heldBy.experiment} runs on testnet ${name}`, 'wait for its end')
  using cleanUp = new DisposableStack()
  cleanUp.defer(claim.release)
  const staging = cleanUp.use(stagingOf(folder)).path
  const draft = cleanUp.use(draftOf(path)).path
  try {
    progress('waiting for one head on all nodes')
    const parts = await Array.fromAsync(testnets.toReversed(), async (testnet, index) => {
      const part = await openPart(testnet.folder, index, staging)
      const statuses = await awaitCommonHead(part.record, signal)
      return {
        ...part,
        testnet,
        height: required(statuses[0], 'the first status').head.height,
        block: settledBlock(statuses),
      }
    })
    const { height } = required(parts[0], 'the first testnet')
    progress(`stopping the nodes at height ${height}, to copy their data`)
    const copyAll = async (): Promise<void> => {
      for (const { data, staged } of parts) await data.copy(staged, { signal })
    }
    // The halts are nested, so that all testnets are down during the copy. No chain may know a block that the copy of
    // another chain lacks.
    const halts = parts
      .toReversed()
      .flatMap(({ testnet, record, data }) => stopOrder(record, data.writers).map(names => ({ testnet, names })))
    await halts.reduceRight(
      (work, { testnet, names }) =>
        () =>
          whileHalted(testnet.folder, names, work),
      copyAll,
    )()
    progress(`writing ${path}`)
    await packParts(parts, staging, draft, signal)
    progress('waiting until the nodes are ready again')
    for (const { testnet, record, data, block } of parts) {
      for (const { name } of data.writers) await awaitReady(testnet, name, signal)
      await checkKept(record, block)
    }
    if (!isFree(path)) throw isTaken(path)
    await rename(draft, path)
    return height
  } catch (error) {
    if (signal.aborted) throw new LocalError('interrupted', 'interrupted, and nothing was saved', 'run it again')
    const { code, message } = error as NodeJS.ErrnoException
    if (error instanceof LocalError || !code) throw error
    if (!existsSync(draft)) throw fromSystemError(error, staging)
    throw new LocalError('refused', `${path} cannot be written: ${message}`, 'name another file')
  }
}

/** Returns the names in the batches in which they stop. A node may need its database or its signer to shut down. */
function stopOrder({ testnet }: TestnetRecord, writers: readonly NodeRecord[]): string[][] {
  const services = (testnet as Testnet).spec.compose?.others ?? []
  const isNeeded = (name: string): boolean => services.some(each => each.name === name && each.neededBy.length > 0)
  const names = writers.map(({ name }) => name)
  return [names.filter(name => !isNeeded(name)), names.filter(isNeeded)].filter(batch => batch.length > 0)
}

/** Throws a LocalError unless the testnet can be saved, and `path` is a new file that can be written. */
async function checkSave({ name, record, standing }: LocalTestnet, path: string): Promise<void> {
  if (!record || standing !== 'running')
    throw new LocalError('not-running', `testnet ${name} does not run`, upAdvice({ file: 'FILE', ...record, name }))
  if (mayForgetBlocks(chainPromises(record.testnet as Testnet)))
    throw new LocalError(
      'refused',
      `the nodes of ${name} do not promise to keep their chain when they stop`,
      'set `chain.promises.survivesCrash` if they do',
    )
  if (!isFree(path)) throw isTaken(path)
  const prepared = (record.testnet as Testnet).spec.groups.map(({ client }) => client?.exec?.prepare)
  if (!hasNamespaces(record) && !record.engine && /\{(host|peers)\b/.test(JSON.stringify(prepared)))
    throw new LocalError(
      'refused',
      `\`exec.prepare\` may have written addresses into the data of ${name}, and without namespaces a copy gets other ones`,
      'give the client its addresses in `exec.command` or `client.files`',
    )
  await access(dirname(path), constants.W_OK).catch(({ code }) => {
    throw new LocalError('refused', `${path} cannot be written (${code})`, 'name a file in a folder of yours')
  })
}

/** Tells whether the path has nothing, or an empty file. */
function isFree(path: string): boolean {
  const stats = existsSync(dirname(path)) ? lstatSync(path, { throwIfNoEntry: false }) : undefined
  return !stats || (stats.isFile() && stats.size === 0)
}

const isTaken = (path: string): LocalError =>
  new LocalError('refused', `${path} exists`, 'name another file, or delete that one')

/**
 * Checks that the nodes still have the block after they have started again from the data that were copied. A client
 * that was too slow to stop was killed, and may have lost it.
 */
async function checkKept(record: TestnetRecord, block: BlockRef): Promise<void> {
  for (const [name, status] of (await askNodes(record, { states: ['ready', 'starting'] })).nodes) {
    const { height } = status?.startedWith?.head ?? block
    if (height < block.height)
      throw new LocalError(
        'refused',
        `${name} has started again at height ${height}, so its data lack the block ${block.height}, and nothing was saved`,
        'a client must write its chain after SIGTERM; raise `client.exec.stopTimeout` if it was killed',
      )
  }
}

/** Returns the statuses of a moment at which all nodes have the same head. */
async function awaitCommonHead(record: TestnetRecord, signal: AbortSignal): Promise<NodeStatus[]> {
  for (const deadline = Date.now() + ONE_HEAD_WITHIN_MS; ; await pause(POLL_EVERY_MS)) {
    signal.throwIfAborted()
    const { nodes } = await askNodes(record, { states: ['ready', 'starting'] })
    const statuses = [...nodes.values()]
    const firstHash = statuses[0]?.head.hash
    if (statuses.every((each): each is NodeStatus => !!each?.head.height && each.head.hash === firstHash))
      return statuses
    if (Date.now() < deadline) continue
    const heads = listed(
      [...nodes].map(([name, status]) => `${name} ${status ? `is at ${status.head.height}` : 'does not answer'}`),
    )
    throw new LocalError(
      'not-ready',
      `the nodes had no common head within ${span(ONE_HEAD_WITHIN_MS)}: ${heads}`,
      `save it when ${suggest`status ${record.name}`} shows that it has converged`,
    )
  }
}

/**
 * Returns a block that no reorg should replace: the newest that all nodes have finalized, or else the one
 * `SETTLED_DEPTH` below the head.
 */
function settledBlock(statuses: readonly NodeStatus[]): BlockRef {
  const final = statuses.map(({ finalized }) => finalized).reduce((a, b) => (b.height < a.height ? b : a))
  const { recent, head } = required(statuses[0], 'the first status')
  const deep = recent.filter(({ height }) => height >= Math.max(1, head.height - SETTLED_DEPTH))
  const { height, hash } = final.height > 0 ? final : deep.reduce((a, b) => (b.height < a.height ? b : a), head)
  return { height, hash }
}

/** Shuts the nodes down, keeps them down while `work` runs, and then starts them again. */
async function whileHalted(folder: string, nodes: readonly string[], work: () => Promise<void>): Promise<void> {
  const halt = (forMs = HOLD_LASTS_MS) =>
    Promise.all(nodes.map(node => controlNode(folder, node, 'halt', { until: Date.now() + forMs, byHand: true })))
  try {
    // The first nodes must stay down while the last ones still shut down.
    await halt(HOLD_LASTS_MS + stopGraceMs(readRecord(folder)?.nodes))
    await halt()
    await whileRenewing(async () => {
      // If a renewal has to end a process, the node was running, and its files may have changed during the copy.
      if ((await halt()).some(({ pid }) => pid !== null))
        throw new LocalError('refused', 'a node was started while its data were copied', 'run it again')
    }, work)
  } finally {
    await Promise.all(nodes.map(node => controlNode(folder, node, 'revive')))
  }
}
