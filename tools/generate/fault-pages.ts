// Generates a reference page for each fault from its module in chaos/faults, and the index of these pages. A site is
// where a node runs, such as a process or a pod (api/sites.ts).
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseAllDocuments } from 'yaml'
import { API_VERSION } from '../../api/parsing/metadata.ts'
import { type Site, sites } from '../../api/sites.ts'
import { experimentSchema } from '../../chaos/experiment/schema.ts'
import { needsOfTraits } from '../../chaos/faults/needs.ts'
import { allFaultTypes } from '../../chaos/faults/table.ts'
import { propertyOf, toDocumentedSchema } from './documented.ts'
import { fieldList, fieldsOf } from './field-lists.ts'
import { markdownTable, sitePage, siteTitles, supportText } from './site-page.ts'

type Fault = (typeof allFaultTypes)[number]

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../..', path), 'utf8')

/** These sites run only the built-in node. */
const withoutClients: readonly Site[] = ['builtIn', 'simulator']
/** These sites never run the built-in node. */
const withOnlyClients: readonly Site[] = ['process', 'compose']

/** Says for each site whether the fault works there with these fields. */
function supportOf(fault: Fault, fields: unknown): string[] {
  const needs = needsOfTraits(fault.traits(fault.resolve(fault.schema.parse(fields))))
  const { onlyOn } = fault.page
  return sites.map(site => {
    const text = supportText(needs, site)
    if (onlyOn === 'clients' && withoutClients.includes(site)) return 'no'
    if (onlyOn !== 'built-in node' || text === 'no' || withoutClients.includes(site)) return text
    return withOnlyClients.includes(site) ? 'no' : 'built-in node only'
  })
}

function exampleText({ kind, page: { example } }: Fault): string {
  if ('file' in example) return read(example.file).replace(/^(#.*\n)+/, '')
  return `apiVersion: ${API_VERSION}
kind: ChaosExperiment
metadata: { name: ${kind.toLowerCase()} }
spec:
  testnet: cometbft
  faults:
    - ${example.fault}
`
}

/**
 * Returns, for each form of the fault, its label, whether it works at each site, and the promises that it tests.
 * @throws Error if the example in the fault's module does not have the fault
 */
function formsOf(fault: Fault): [label: string, support: string[], tests: string][] {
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
  const rows = siteTitles.map((title, index) => [title, ...forms.map(([, support]) => support[index] ?? '')])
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
    markdownTable(['[Site](../sites.md)', ...forms.map(([label]) => label)], rows),
    otherTargets(fault),
  ]
    .filter(Boolean)
    .join('\n\n')
}

function indexPage(): string {
  const link = ({ kind }: Fault) => `[\`${kind}\`](${kind}.md)`
  const support = allFaultTypes.flatMap(fault =>
    formsOf(fault).map(([label, cells]) => [
      `${link(fault)}${fault.page.forms ? ` (${label.replace(/^\w/, first => first.toLowerCase())})` : ''}`,
      ...cells,
    ]),
  )
  return `# All faults

Each entry of \`spec.faults\` in an experiment has one of these fields. [The guide](../../guides/experiments.md) shows how to write one.

${markdownTable(
  ['Fault', 'In other words'],
  allFaultTypes.map(fault => [link(fault), fault.page.title]),
)}

## Which fault works where

\`trellis check\` says which faults this machine lacks, and why. Trellis refuses a fault that it cannot inject, and gives the reason.
[What works where](../sites.md) explains the sites and what they need. Where a fault works with only some clients, its page says with which.

${markdownTable(['Fault', ...siteTitles], support)}

A "yes" means that Trellis accepts the fault there. Its tests do not run every combination, and [the installation](../../start/install.md) says on which platforms it was run.
Faults that need Linux run on x86-64 and arm64. On macOS they need containers or a simulated run.
`
}

/** Returns the pages by path. */
export function faultPages(): Record<string, string> {
  const experiment = toDocumentedSchema(experimentSchema, 'ChaosExperiment', 'openapi-3.0')
  const faultEntry = propertyOf(propertyOf(experiment, 'spec'), 'faults').items
  const pages = allFaultTypes.map(fault => [
    `docs/reference/faults/${fault.kind}.md`,
    faultPage(fault, fieldList(fieldsOf(propertyOf(faultEntry, fault.kind), ''))),
  ])
  return {
    'docs/reference/sites.md': sitePage(),
    'docs/reference/faults/README.md': indexPage(),
    ...Object.fromEntries(pages),
  }
}
