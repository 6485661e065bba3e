// The core of `trellis init` for existing nodes (ADR 28). It finds the chains in a *source*, which is a Compose project
// or a set of containers, pods or URLs, and describes each as a Testnet with which as many checks as possible work. A
// *member* is one service, container, pod or URL of the source.
import { listed } from '../../foundation/text/listed.ts'
import { OUTSIDE_ADVICE } from '../../local/containers/compose/command.ts'
import { LocalError } from '../../local/errors.ts'
import { nodeNameFor } from '../../testnet/selected.ts'
import type { CheckRow } from '../check/row.ts'
import { UsageError } from '../errors.ts'
import { type FoundChain, findChains, type ProbedMember } from './chains.ts'
import { draftChain } from './draft.ts'
import type { ChainFindings } from './findings.ts'
import { failureRows, plannedCheckRows } from './planned-checks.ts'
import type { Asker, InitAnswers } from './questions.ts'
import type { SecretPlaces } from './secret-places.ts'
import type { NodeSource } from './source.ts'
import { studyChain } from './study.ts'
import { FILL_IN, testnetText } from './testnet-text.ts'
import { probeMembers, type WaitTerms } from './wait.ts'

const MAX_NAME_CHARS = 30

interface Answering {
  readonly answers: InitAnswers
  readonly ask: Asker
  readonly places: SecretPlaces
}

export interface DescribedSource {
  /** This is the content of the file, in YAML. */
  readonly text: string
  /** Whether the file works without further edits. */
  readonly isComplete: boolean
  /** The largest chain comes first. */
  readonly chains: readonly {
    readonly name: string
    readonly nodeCount: number
    readonly checks: readonly CheckRow[]
  }[]
}

/**
 * Examines the nodes of a source, and returns the file that describes them. It injects no fault and sends no
 * transaction.
 * @throws LocalError, UsageError, or the signal's reason
 */
export async function describeSource(source: NodeSource, terms: WaitTerms & Answering): Promise<DescribedSource> {
  const members = await probeMembers(source, terms)
  const silent = source.selection.kind === 'urls' && members.findIndex(({ ports }) => !ports.some(({ url }) => url))
  if (silent !== false && silent >= 0)
    throw new UsageError(
      `nothing answers at URL number ${silent + 1}`,
      'start that node, or correct its URL or its certificate',
    )
  const chains = findChains(members)
  refuseEndedNodes(members, chains[0])
  const findings = await Promise.all(chains.map(chain => studyChain(chain, source, terms)))
  return await describeFindings(source, members, findings, terms)
}

/**
 * Throws a LocalError if no standard API answers, and the members that have ended are more likely to be the nodes than
 * those that still run.
 */
function refuseEndedNodes(members: readonly ProbedMember[], largest: FoundChain | undefined): void {
  if (largest?.api) return
  const running = largest?.nodes.filter(({ port }) => port > 0) ?? []
  const ended = members.filter(({ ending }) => ending)
  const failed = ended.filter(({ ending }) => ending?.isError)
  // If more services have failed than are running, the running ones are more likely helpers than nodes.
  if (failed.length > running.length) throw endedNodesError(failed, 'with an error')
  if (ended.length > 0 && running.length === 0) throw endedNodesError(ended, 'with code 0')
}

function endedNodesError(ended: readonly ProbedMember[], how: string): LocalError {
  const [first] = ended
  return new LocalError(
    'node-failed',
    `no standard API answers, and ${listed(ended.map(({ name }) => name))} ended ${how}`,
    `first run what the project needs before \`docker compose up\`, such as a script that makes folders or keys; ${OUTSIDE_ADVICE}. ${first?.name} printed:`,
    first?.ending?.lines,
  )
}

/** Returns the file for findings that were already collected. It asks the open questions, and looks where its secrets lie. @throws UsageError */
export async function describeFindings(
  { title, selection, files }: Pick<NodeSource, 'title' | 'selection' | 'files'>,
  members: readonly ProbedMember[],
  findings: readonly ChainFindings[],
  { answers, ask, places }: Answering,
): Promise<DescribedSource> {
  const names = new Set<string>()
  const drafts = await Array.fromAsync(findings, (chain, index) => {
    const wanted = findings.length > 1 ? chain.nodes[0].service.replace(/[\W_]*\d+$/, '') : title
    const name = nodeNameFor(wanted.replace(/^[^a-z]*/i, '').slice(0, MAX_NAME_CHARS) || 'testnet', names)
    names.add(name)
    return draftChain(chain, { name, selection, answers: index === 0 ? answers : {}, ask, places })
  })
  const text = testnetText(drafts, selection, members, (secret, name) => places.referenceTo(secret, name, files?.()))
  const chains = drafts.map((draft, index) => ({
    name: draft.name,
    nodeCount: draft.nodes.length,
    checks: [...(index === 0 ? failureRows(members) : []), ...plannedCheckRows(draft, selection)],
  }))
  return { text, isComplete: !text.includes(FILL_IN), chains }
}
