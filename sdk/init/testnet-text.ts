// Writes the file of `init`, with a Testnet for each chain. Each line says whether its value was found or guessed.
import { isDeepStrictEqual } from 'node:util'
import { stringify } from 'yaml'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import type { Reference } from '../../api/testnet/references.ts'
import { describeApi } from '../../clients/families/specs.ts'
import type { SecretAccount } from '../../clients/observer/study/api-study.ts'
import { isOfCalendar } from './calendar.ts'
import type { ProbedMember } from './chains.ts'
import type { ChainDraft, Noted } from './draft.ts'
import type { StudiedNode } from './findings.ts'
import { type DraftGroup, groupNodes } from './groups.ts'
import type { ProbedPort } from './probe.ts'
import { hasCredentials, type NodeSelection } from './source.ts'
import { type ChainTies, findTies } from './ties.ts'

/** Marks what the user must complete before the file works. */
export const FILL_IN = 'FILL IN'
/** Matches the names of services that end when their work is done. */
const JOB = /(?<![a-z])(check(s|er)?|test(s|er)?|e2e|smoke|bench(mark)?|load(gen|test)|spam(mer)?|job)\d*$/i
const LOAD = { rate: 5 }
/** On nodes that Trellis did not start, a run may spend the funds divided by this. */
const SPENT_PART = 100n
/** `load.limit.fees` has at most 40 digits. */
const MAX_FEES = 10n ** 30n

/** For an unknown API, the file gets these requests, which the user then replaces. */
const SKELETON = {
  rest: {
    head: { get: '/status' },
    block: { get: '/blocks/{height}' },
    submit: { post: '/transactions', body: { data: '$transaction' } },
  },
  rpc: {
    head: { rpc: 'status', params: [] },
    block: { rpc: 'block', params: ['$height'] },
    submit: { rpc: 'send', params: ['$transaction'] },
  },
}

/** Returns the reference that stands for a secret in the file. `name` suggests a variable for it. */
type Refer = (secret: string, name: string) => Reference

const inline = (value: unknown): string =>
  stringify(value, { collectionStyle: 'flow', lineWidth: 0, singleQuote: true }).trim()
const line = (field: string, value: unknown, note?: string): string =>
  `${field}: ${inline(value)}${note ? ` # ${note}` : ''}`
const indented = (lines: readonly string[]): string[] => lines.map(each => `  ${each}`)
const block = (heading: string, lines: readonly string[]): string[] =>
  lines.length > 0 ? [heading, ...indented(lines)] : []

/** Returns the text of the file. `members` are all members of the source, whether they are nodes or not. */
export function testnetText(
  drafts: readonly ChainDraft[],
  selection: NodeSelection,
  members: readonly ProbedMember[],
  refer: Refer,
): string {
  const isIn = ({ nodes }: ChainDraft, { name }: ProbedMember) => nodes.some(node => node.name === name)
  const jobs = members.filter(member => JOB.test(member.service) && !drafts.some(draft => isIn(draft, member)))
  const chains = drafts.map(({ name, nodes }) => ({ name, nodes: [...new Set(nodes.map(({ service }) => service))] }))
  const ties = selection.kind === 'compose' && selection.model ? findTies(selection.model, chains) : undefined
  const documents = drafts.map(draft => {
    const outside = members.filter(member => !isIn(draft, member))
    const chainJobs = draft === drafts[0] ? jobs : []
    const groups = groupNodes(draft, selection, outside)
    return testnetLines(draft, selection, groups, refer, chainJobs, ties?.get(draft.name)).join('\n')
  })
  const known = drafts[0]?.nodes[0].node?.probe
  const others = members.filter(member => !known || !drafts.some(draft => isIn(draft, member)))
  const mayHaveMore = others.some(({ ports }) => ports.some(({ node }) => node && node.probe !== known))
  const remarks = [
    ...others.map(({ name, ports }) => {
      const subject = known ? `guessed: ${name} is no node; it` : name
      return `${subject} listens on ${ports.map(portText).join(', ') || 'no port'}`
    }),
    ...(mayHaveMore
      ? ['guessed: there is no further chain; each needs its own Testnet (docs/guides/several-chains.md)']
      : []),
    ...(drafts.length > 1
      ? [
          'guessed: nothing else connects the chains; otherwise add `bridges` or `dependsOn` (docs/guides/several-chains.md)',
        ]
      : []),
  ]
  return `${[documents.join('\n---\n'), ...remarks.map(remark => `# ${remark}`)].join('\n')}\n`
}

/** Returns the lines of one Testnet. `jobs` are the services that may end, and `ties` link it to other chains. */
function testnetLines(
  draft: ChainDraft,
  selection: NodeSelection,
  groups: readonly DraftGroup[],
  refer: Refer,
  jobs: readonly ProbedMember[],
  ties?: ChainTies,
): string[] {
  const readings = groups.map(group => execLines(draft, group, selection, refer))
  // With a YAML anchor, the user corrects the requests of all groups in one place.
  const isShared = groups.length > 1 && new Set(readings.map(String)).size === 1 && (readings[0]?.length ?? 0) > 1
  const groupLines = groups.flatMap((group, index) => {
    const exec =
      isShared && index > 0 ? ['exec: *read'] : block(isShared ? 'exec: &read' : 'exec:', readings[index] ?? [])
    const { name, role, weight } = group
    const dataPaths = commonDataPaths(group) ?? []
    const fields = [
      line('role', role, draft.validators.note),
      ...(weight ? [line('weight', weight, 'found: the chain says so')] : []),
      ...selectionLines(group, selection, (url, node) => refer(url, `${draft.name} ${node} url`)),
      ...block('client:', [
        ...(draft.api?.preset ? [line('preset', draft.api.preset)] : []),
        ...exec,
        ...(dataPaths.length > 0 ? [line('dataPaths', dataPaths, 'found: each node keeps data there')] : []),
      ]),
    ]
    return [`- ${line('name', name)}`, ...indented(fields)]
  })
  const chain = chainLines(draft.settings, selection)
  return [
    `apiVersion: ${API_VERSION}`,
    'kind: Testnet',
    line('metadata', { name: draft.name }),
    ...block('spec:', [
      ...(selection.kind === 'compose' ? composeLines(selection.compose, jobs, ties) : []),
      ...block('chain:', chain),
      ...(draft.settings.keys().some(isOfCalendar) ? [] : calendarHint(chain.length > 0)),
      ...loadLines(draft, selection),
      ...block(
        'groups: # guessed: each node connects to all others; otherwise write `peers` or `network.topology`',
        groupLines,
      ),
    ]),
  ]
}

function composeLines(compose: object, jobs: readonly ProbedMember[], ties?: ChainTies): string[] {
  const { services = [], dependsOn = [] } = ties ?? {}
  const allowExits = [...new Set(jobs.map(({ service }) => service))]
  const fields = { ...compose, ...(allowExits.length > 0 && { allowExits }), ...(services.length > 0 && { services }) }
  const guesses = [
    ...(allowExits.length > 0 ? ['`allowExits` are jobs that may end, from their names'] : []),
    ...(services.length > 0 ? ['`services` belong to this chain'] : []),
  ]
  return [
    line('compose', fields, guesses.length > 0 ? `guessed: ${guesses.join('; ')}` : undefined),
    ...(dependsOn.length > 0 ? [line('dependsOn', dependsOn, 'found: the Compose file shows that it needs them')] : []),
  ]
}

function chainLines(settings: ReadonlyMap<string, Noted>, { kind }: NodeSelection): string[] {
  // For pods the protocol is written out, because the API server would otherwise give the field its default.
  const all: [string, Noted][] = [
    ...(kind === 'pods' ? [['protocol', { value: 'exec' }] as [string, Noted]] : []),
    ...settings,
  ]
  const sections = Map.groupBy(all, ([path]) => /^\w+(?=\.)/.exec(path)?.[0] ?? '')
  return [...sections.keys()].sort().flatMap(section => {
    const lines = (sections.get(section) ?? []).map(([path, { value, note }]) =>
      line(path.replace(/^\w+\./, ''), value, note),
    )
    return section ? block(`${section}:`, lines) : lines
  })
}

/**
 * Returns a commented example of a calendar. An empty `chain` would be refused, so without one the example includes
 * that line.
 */
function calendarHint(hasChain: boolean): string[] {
  const advice =
    '# If the chain has epochs or forks, name them, so that runs go on beyond them (docs/guides/calendar.md):'
  const example = 'calendar: { epoch: { every: 50 }, my-fork: { at: 120 } }'
  return hasChain ? indented([advice, `# ${example}`]) : [advice, `# chain: { ${example} }`]
}

/** Returns the `load` line, which lets Trellis send transactions, or nothing if that is impossible or not needed. */
function loadLines({ api, payer, settings }: ChainDraft, { kind }: NodeSelection): string[] {
  if (!payer) return []
  if (payer.kind === 'free') return settings.has('promises.emptyBlocks') ? [line('load', LOAD)] : []
  const addresses = payer.kind === 'accounts' ? payer.accounts.map(({ address }) => address) : []
  const payers = describeApi(api?.standard).payers?.({ addresses, startingBlocks: false })
  const note = `guessed: Trellis may spend from ${payers}; without this line it takes nothing from there`
  if (kind === 'compose' || payer.kind !== 'accounts') return [line('load', LOAD, note)]
  const share = payer.balance / SPENT_PART
  return [line('load', { ...LOAD, limit: { fees: String(share < MAX_FEES ? share : MAX_FEES) } }, note)]
}

/** Returns the paths that all nodes of the group have; undefined if they differ. */
function commonDataPaths({ nodes }: DraftGroup): readonly string[] | undefined {
  const paths = nodes[0].data?.paths ?? []
  return nodes.every(({ data }) => isDeepStrictEqual(data?.paths ?? [], paths)) ? paths : undefined
}

/** Returns the lines that select a group's nodes: by URL, by pod labels, or by containers. */
function selectionLines(group: DraftGroup, { kind }: NodeSelection, refer: Refer): string[] {
  const { nodes, labels } = group
  const [{ port, node, needsCredentials }] = nodes
  if (kind === 'urls')
    return block(
      'nodes:',
      nodes.map(({ name, url = '' }) => `- ${inline({ name, url: hasCredentials(url) ? refer(url, name) : url })}`),
    )
  const unknown = needsCredentials ? 'this port asks for credentials' : 'no port answers a standard API'
  const note = node ? `found: they answer as ${node.probe.title}` : `guessed: ${unknown}`
  if (kind === 'pods') {
    const lacked = Object.entries(labels ?? {}).find(([key, value]) => nodes[0].labels?.[key] !== value)
    const toLabel =
      lacked && `${FILL_IN}: no label tells ${nodes[0].service} from the other pods, so give it ${lacked.join('=')}`
    return [line('count', nodes.length), line('pods', { labels, port }, toLabel ?? note)]
  }
  const services = [...new Set(nodes.map(({ service }) => service))]
  const selected = { [kind === 'compose' ? 'services' : 'names']: services, port }
  const byNode = (entryOf: (node: StudiedNode) => string | readonly string[] | undefined): string[] =>
    nodes.flatMap(node => (entryOf(node)?.length ? line(node.name, entryOf(node)) : []))
  const ofNodes = [
    ...block(
      'keyFiles: # found: they show which validator each node is, also if a run makes new keys',
      byNode(({ keyFile }) => keyFile),
    ),
    ...block(
      'dataPaths: # found: only that node keeps data there',
      commonDataPaths(group) ? [] : byNode(({ data }) => data?.paths),
    ),
  ]
  if (ofNodes.length === 0) return [line('containers', selected, note)]
  const fields = Object.entries(selected).map(([field, value]) => line(field, value))
  return block(`containers: # ${note}`, [...fields, ...ofNodes])
}

/** Returns the lines below `client.exec`. */
function execLines(draft: ChainDraft, { nodes: [first] }: DraftGroup, { kind }: NodeSelection, refer: Refer): string[] {
  const { api, payer } = draft
  const { needsCredentials, url = '', format } = first
  const hasOwnUrl = kind !== 'urls' && (needsCredentials || url.startsWith('https'))
  const ownUrl = hasOwnUrl && {
    url: `${new URL(url).protocol}//${needsCredentials ? 'USER:PASSWORD@' : ''}{host}:{port}`,
  }
  const note = needsCredentials ? `${FILL_IN} the credentials in the URL` : undefined
  if (!api) {
    const requests = format === 'JSON-RPC' ? SKELETON.rpc : SKELETON.rest
    return skeletonLines(draft, requests, ownUrl ? [line('url', ownUrl.url, note)] : [], kind === 'compose')
  }
  const { standard } = api
  const marked = note && `${note}; guessed: the API, from its port`
  const apiValue = ownUrl ? { standard, ...ownUrl } : standard
  const reading = apiValue ? [line('api', apiValue, marked)] : []
  if (payer?.kind !== 'accounts') return reading
  const accounts = payer.accounts.map(account =>
    accountLine(account, kind, secret => refer(secret, `${draft.name} payer`)),
  )
  return [...reading, ...block('accounts: # found: the chain has funded them', accounts)]
}

function accountLine(
  { address, privateKey, hdPath, source }: SecretAccount,
  kind: NodeSelection['kind'],
  refer: (secret: string) => Reference,
): string {
  if (source.isPublic) return `- ${inline({ address, privateKey })} # the key is ${source.origin}`
  const reference = { ...refer(source.secret), ...(source.secret.includes(' ') && { hdPath }) }
  const note =
    kind === 'pods'
      ? `${FILL_IN} the key itself, which all who may read Testnets in the cluster can then see`
      : `the key is ${source.origin}`
  return `- ${inline({ address, privateKey: reference })} # ${note}`
}

/** Returns a mapping whose paths and fields the user replaces. */
function skeletonLines(
  { settings }: ChainDraft,
  requests: Readonly<Record<'head' | 'block' | 'submit', object>>,
  url: readonly string[],
  maySend: boolean,
): string[] {
  const finalized = { instant: 'height', reported: 'finalized' }[String(settings.get('promises.finality')?.value)]
  const submit = { ...requests.submit, id: 'id' }
  return [
    ...block('api: # see docs/guides/json-apis.md', [
      ...url,
      line(
        'head',
        { ...requests.head, height: 'height', hash: 'hash', finalized },
        `${FILL_IN} your request and fields`,
      ),
      line(
        'block',
        { ...requests.block, hash: 'hash', parent: 'parent', transactions: 'transactions' },
        `${FILL_IN} the same; \`transactions\` are their ids`,
      ),
    ]),
    ...(maySend
      ? [line('submit', submit, `${FILL_IN} the request that sends a transaction, or delete this line`)]
      : []),
  ]
}

function portText({ port, url, needsCredentials, format, node }: ProbedPort): string {
  const scheme = url?.split(':')[0]
  const speaks = node?.probe.title ?? format ?? (needsCredentials ? `${scheme} with credentials` : scheme)
  return speaks ? `${port} (${speaks})` : `${port}`
}
