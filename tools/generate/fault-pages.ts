// One page for each fault, generated from its module in chaos/faults.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import { whyKernelOnly } from '../../api/link.ts'
import { API_VERSION } from '../../api/metadata.ts'
import { experimentSchema } from '../../chaos/experiment/schema.ts'
import { allFaultTypes } from '../../chaos/faults/table.ts'
import { toDocumentedSchema } from './documented.ts'
import { fieldList, fieldsOf } from './field-lists.ts'

type Fault = (typeof allFaultTypes)[number]

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../..', path), 'utf8')

const places = {
  ownNode: 'On one machine, built-in node',
  clients: 'On one machine, other clients',
  simulated: '[Simulated](../../guides/simulation.md), built-in node',
  cluster: 'On Kubernetes',
  agents: 'On Kubernetes with [net agents](../../guides/kubernetes/real-packets.md)',
  system: 'What the machine needs, unless simulated',
}
type Support = Record<keyof typeof places, string>

const TRACED = 'Linux'
const systemFor: Readonly<Record<string, string>> = {
  disk: TRACED,
  powerLoss: TRACED,
  clock: `${TRACED}, for other clients`,
  cpu: 'Linux',
}

const betweenTestnets: Support = {
  ownNode: 'yes',
  clients: 'yes',
  simulated: 'no',
  cluster: 'yes',
  agents: 'yes',
  system: 'nothing special',
}

/** Returns where the fault works with these fields, by the traits and rules with which the planner and the runner refuse it. */
function supportOf(fault: Fault, fields: unknown): Support {
  if (fault.page.onlyOn === 'several testnets') return betweenTestnets
  const action = fault.resolve(fault.schema.parse(fields))
  const { link, commands, needs } = fault.traits(action)
  const maintenance = commands === 'in-nodes'
  const step = commands === 'beside-nodes'
  const isRefused = (isSimulated: boolean) => fault.localRules?.(action, isSimulated).some(([isBroken]) => isBroken)
  const needsKernel = link !== undefined && whyKernelOnly(link) !== undefined
  const onOwnNode = !isRefused(false) && !needsKernel && !maintenance && fault.page.onlyOn !== 'clients'
  const onClients = !isRefused(false) && fault.page.onlyOn !== 'built-in node'
  const answer = (works: boolean) => (works ? 'yes' : 'no')
  const someOrAll = fault.page.requires ? 'some' : 'yes'
  const forClients = (works: boolean) => (!works ? 'no' : needsKernel ? 'in network namespaces' : someOrAll)
  // The cells of a cluster are about both kinds of nodes. What `requires` names, the built-in node has.
  const clients = fault.page.requires ? 'some other clients' : 'other clients'
  const kinds = [
    !maintenance && fault.page.onlyOn !== 'clients' && 'built-in node',
    fault.page.onlyOn !== 'built-in node' && clients,
  ].filter(Boolean)
  const inPods = kinds.length === 2 && !fault.page.requires ? 'yes' : kinds.join(' and ')
  return {
    ownNode: answer(onOwnNode),
    clients: forClients(onClients),
    simulated: answer(onOwnNode && !isRefused(true) && !step),
    cluster: needsKernel ? 'no' : inPods,
    agents: inPods,
    system: systemFor[needs ?? ''] ?? (needsKernel ? 'Linux' : 'nothing special'),
  }
}

function exampleText({ kind, page: { example } }: Fault): string {
  if ('file' in example) return read(example.file).replace(/^(#.*\n)+/, '')
  return `apiVersion: ${API_VERSION}
kind: ChaosExperiment
metadata: { name: ${kind} }
spec:
  testnet: cometbft
  faults:
    - ${example.fault}
`
}

/** @throws Error when the example does not have the fault */
function formsOf(fault: Fault): [label: string, support: Support, tests: string][] {
  const entries = parseAllDocuments(exampleText(fault)).flatMap(document => document.toJS().spec.faults ?? [])
  const written = entries.find(entry => fault.kind in entry)?.[fault.kind]
  if (!written) throw new Error(`the example in the module of \`${fault.kind}\` does not have that fault`)
  return Object.entries(fault.page.forms ?? { Works: written }).map(([label, fields]) => [
    label,
    supportOf(fault, fields),
    fault
      .traits(fault.resolve(fault.schema.parse(fields)))
      .tests.map(id => `\`${id}\``)
      .join(', '),
  ])
}

const OTHER_CLIENTS =
  'You can also name a testnet of [your own client](../../guides/own-client.md), or of a [preset](../../guides/presets/README.md) whose program you have installed.'

function exampleSection(fault: Fault): string {
  const { example, onlyOn } = fault.page
  const block = `\`\`\`yaml\n${exampleText(fault)}\`\`\``
  if (!('file' in example)) return block
  const { file, on } = example
  const quoted = `<!-- from ${file} -->\n${block}`
  const commands = (...lines: string[]) => `\`\`\`sh\n${lines.join('\n')}\n\`\`\``
  if (on === file) return `${quoted}\n\n${commands(`trellis up ${file} --detach`, `trellis chaos run ${file}`)}`
  return `${quoted}

${commands(`trellis chaos run ${file} --on ${on}`)}

\`--on\` starts that testnet for the run.${onlyOn && onlyOn !== 'clients' ? '' : ` ${OTHER_CLIENTS}`}`
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`
  return [line(head), `${'|---'.repeat(head.length)}|`, ...rows.map(line)].join('\n')
}

function otherTargets({ onOneProcess, suitsServices }: Fault): string {
  const ofCut =
    ' It then cuts that process from the others of its node, which needs network namespaces or net agents. That was never run in a cluster.'
  return [
    suitsServices && 'It can also hit a [service](../../guides/services.md).',
    onOneProcess &&
      `With \`select.process\` it hits only one process of a client, such as its application or its signer.${onOneProcess === 'cut' ? ofCut : ''}`,
  ]
    .filter(Boolean)
    .join(' ')
}

function faultPage(fault: Fault, fields: string): string {
  const { kind, meaning, page } = fault
  const forms = formsOf(fault)
  const rows = Object.entries(places).map(([place, label]) => [
    label,
    ...forms.map(([, support]) => support[place as keyof Support]),
  ])
  return [
    `# \`${kind}\`: ${page.title}`,
    meaning,
    `**What it finds.** ${page.finds}`,
    exampleSection(fault),
    '## What to know',
    page.notes.map(note => `- ${note}`).join('\n'),
    '## Fields',
    fields,
    'Every fault also has [the fields for its time and its targets](../experiment.md#faults).',
    '## When it took effect',
    `The fault took effect if ${page.tookEffectWhen}. A run cannot pass without that proof.`,
    '## What it tests',
    'If your chain makes one of these promises and the run cannot check it, that is a [gap](../../how-it-works/verdicts.md#gaps).',
    forms.map(([label, , tests]) => `- ${forms.length > 1 ? `${label}: ` : ''}${tests}`).join('\n'),
    '## Where it works',
    page.requires,
    table(['Where', ...forms.map(([label]) => label)], rows),
    otherTargets(fault),
  ]
    .filter(Boolean)
    .join('\n\n')
}

function indexPage(): string {
  const link = ({ kind }: Fault) => `[\`${kind}\`](${kind}.md)`
  const support = allFaultTypes.flatMap(fault =>
    formsOf(fault).map(([label, { ownNode, clients, simulated, cluster, system }]) => [
      `${link(fault)}${fault.page.forms ? ` (${label.replace(/^\w/, first => first.toLowerCase())})` : ''}`,
      ownNode,
      clients,
      simulated,
      cluster === 'no' ? 'with net agents' : cluster,
      system === 'nothing special' ? '' : system,
    ]),
  )
  return `# All faults

Each entry of \`spec.faults\` in an experiment has one of these fields. [The guide](../../guides/experiments.md) shows how to write one.

${table(
  ['Fault', 'In other words'],
  allFaultTypes.map(fault => [link(fault), fault.page.title]),
)}

## Which fault works where

\`trellis check\` says which faults this machine lacks, and why. Trellis refuses a fault that it cannot inject, and gives the reason.
The columns of the built-in node and of other clients are for one machine. Where a fault works with only some clients, its page says with which.

${table(['Fault', 'Built-in node', 'Other clients', 'Simulated', 'Kubernetes', 'Needs'], support)}

A "yes" means that Trellis accepts the fault there. Its tests do not run every combination, and [the installation](../../start/install.md) says on which platforms it was run.
Faults that need Linux run on x86-64 and arm64. On macOS they need containers or a simulated run.
In a cluster, \`clock\`, \`disk\` and \`powerLoss\` are refused for a node whose processes run in different images.
`
}

/** Returns the pages by path. */
export function faultPages(): Record<string, string> {
  const experiment = toDocumentedSchema(experimentSchema, 'ChaosExperiment', 'openapi-3.0')
  const schemas = experiment.properties!.spec!.properties!.faults!.items!.properties!
  const pages = allFaultTypes.map(fault => [
    `docs/reference/faults/${fault.kind}.md`,
    faultPage(fault, fieldList(fieldsOf(schemas[fault.kind]!, ''))),
  ])
  return { 'docs/reference/faults/README.md': indexPage(), ...Object.fromEntries(pages) }
}
