// Generates the reference pages for the fields of a Testnet and of a ChaosExperiment from their schemas.
import { unchangeableFields } from '../../api/check/cluster/unchangeable.ts'
import { experimentStatusSchema, testnetStatusSchema } from '../../api/cluster/status.ts'
import { testnetSchema } from '../../api/testnet/testnet.ts'
import { experimentSchema } from '../../chaos/experiment/schema.ts'
import { faultKinds } from '../../chaos/faults/table.ts'
import { absoluteFigures, figures } from '../../chaos/model/limits.ts'
import { asCode, type FieldSchema, propertyOf, toDocumentedSchema } from './documented.ts'
import { fieldList, fieldsOf, innerObjectOf } from './field-lists.ts'
import { type FieldPageLayout, fieldPage } from './field-page.ts'

const indexPage = `# Fields and units

The reference lists every field of the two kinds of documents, with its meaning, its default and its limits.
Most files need only a few of them. The first three pages therefore begin with a small example and a table of those few.

| page | what it lists |
|---|---|
| [Testnet](testnet.md) | the chain, the network, groups of nodes, services and load |
| [Client](client.md) | \`client\` of a group: how Trellis starts a program and reads its chain |
| [ChaosExperiment](experiment.md) | the timing and the targets of faults, limits, checks, recovery and schedules |
| [Faults](faults/README.md) | one page for each fault |
| [Figures](figures.md) | what a limit of an experiment can measure |
| [Status](status.md) | what the operator reports on Kubernetes |

A field is optional unless it is marked as required. \`kubectl explain\` shows these texts too, and so does an editor with the
[JSON Schemas](../../schemas) that \`trellis init\` sets up.

## Units

| value | examples |
|---|---|
| duration | \`200ms\`, \`5s\`, \`1m30s\` |
| size | \`512\`, \`1KiB\`, \`1MiB\` |
| memory and storage, as in Kubernetes | \`512Mi\`, \`1Gi\` |
| rate | \`10Mbit/s\` (megabits), \`10MB/s\` (megabytes) |
| fraction | \`2/3\` |
| percentage | \`30%\` |
`

const testnetLayout: FieldPageLayout = {
  example: {
    file: 'examples/clients/cometbft.yaml',
    introduction: 'This whole file describes four CometBFT validators and a full node. `trellis up FILE` starts them.',
  },
  commonFields: [
    'chain.protocol',
    'chain.blockInterval',
    'chain.promises',
    'groups[].name',
    'groups[].role',
    'groups[].count',
    'groups[].client',
    'image',
    'load.rate',
  ],
  subjects: {
    'The chain and its nodes': ['chain', 'groups', 'defaults', 'network', 'seed'],
    'Where the programs come from': ['image', 'compose', 'scripts', 'releases'],
    'Transactions, services and other chains': ['load', 'services', 'dependsOn', 'bridges'],
    'Settings for experiments and searches': ['chaos', 'variations'],
    'Stopping and deleting the testnet': ['suspend', 'ttl'],
  },
}

const clientLayout: FieldPageLayout = {
  example: {
    file: 'examples/clients/exec.yaml',
    introduction: `This whole file runs a program that Trellis has no preset for. \`command\` starts a node, \`watch\` prints its state, and
\`submit\` sends a transaction. Trellis fills in the words in braces. For your own build of a client that has a
[preset](../guides/presets/README.md), \`client: { command: ./build/cometbft }\` is usually enough.`,
  },
  commonFields: [
    'preset',
    'command',
    'args',
    'files',
    'exec.command',
    'exec.ports',
    'exec.api',
    'exec.status',
    'exec.submit',
    'exec.setup',
  ],
  subjects: {
    'Which program runs': ['preset', 'from', 'command', 'version', 'image'],
    'Its arguments, environment and files': ['args', 'env', 'files', 'dataPaths'],
    'How Trellis starts and reads it': ['exec'],
  },
}

const experimentLayout: FieldPageLayout = {
  example: {
    file: 'examples/partition-halves.yaml',
    introduction: `This whole file cuts the testnet \`quickstart\` in half for 20 s, and gives its nodes another 20 s to agree again.
\`trellis chaos run FILE\` runs it.`,
  },
  commonFields: [
    'testnet',
    'faults',
    'faults[].name',
    'faults[].duration',
    'faults[].at',
    'faults[].select',
    'heal.within',
    'limits',
    'checks',
  ],
  subjects: {
    'What to break': ['testnet', 'faults', 'soak'],
    'What must hold': ['steadyState', 'heal', 'expect', 'limits', 'checks', 'workload'],
    'How it runs': ['seed', 'variations', 'portable', 'duration', 'injector', 'whenBusy'],
    'On Kubernetes': ['testnetVersion', 'schedule', 'suspend', 'repeat', 'keep', 'abort'],
  },
}

/** Returns the pages by path. */
export function referencePages(): Record<string, string> {
  const testnet = toDocumentedSchema(testnetSchema, 'Testnet', 'openapi-3.0')
  return {
    'docs/reference/fields.md': indexPage,
    'docs/reference/testnet.md': testnetPage(testnet),
    'docs/reference/client.md': clientPage(testnet),
    'docs/reference/experiment.md': experimentPage(),
    'docs/reference/figures.md': figuresPage(),
    'docs/reference/status.md': statusPage(),
  }
}

function documentSections(document: FieldSchema, layout: FieldPageLayout, elsewhere: Record<string, string>): string {
  return `${fieldPage(fieldsOf(propertyOf(document, 'spec'), '', elsewhere), layout)}

## Fields beside spec

${fieldList(fieldsOf(document, '').filter(({ name }) => name !== 'spec'))}`
}

const testnetPage = (testnet: FieldSchema): string => `# Testnet fields

${testnet.description} This page lists the fields of its \`spec\`. [The guide](../start/testnets.md) shows how to write one.

${documentSections(testnet, testnetLayout, { 'groups[].client': 'Its fields have [a page of their own](client.md).' })}

## What a live testnet cannot change

| field | why | instead |
|---|---|---|
${unchangeableFields.map(({ path, message, fix }) => `| \`${path}\` | ${message} | ${fix} |`).join('\n')}
`

function clientPage(testnet: FieldSchema): string {
  const groups = propertyOf(propertyOf(testnet, 'spec'), 'groups')
  const [client = {}] = innerObjectOf(propertyOf(groups.items, 'client'))
  return `# Client fields

\`client\` says which program the nodes of a group run, and how Trellis starts it and reads its chain.
This page lists the fields of \`spec.groups[].client\` in a [Testnet](testnet.md#groups), and of \`client\` in a preset.
[The guide](../guides/own-client.md) shows how to describe your own client.

${fieldPage(fieldsOf(client, ''), clientLayout)}
`
}

function experimentPage(): string {
  const experiment = toDocumentedSchema(experimentSchema, 'ChaosExperiment', 'openapi-3.0')
  const faultPages = faultKinds.map(kind => [`faults[].${kind}`, `See [\`${kind}\`](faults/${kind}.md).`])
  return `# ChaosExperiment fields

${experiment.description} This page lists the fields of its \`spec\`. [The guide](../guides/experiments.md) shows how to write one.

${documentSections(experiment, experimentLayout, Object.fromEntries(faultPages))}
`
}

function statusPage(): string {
  const sections = Object.entries({ Testnet: testnetStatusSchema, ChaosExperiment: experimentStatusSchema }).map(
    ([kind, schema]) => {
      const status = toDocumentedSchema(schema, `${kind}.status`, 'openapi-3.0')
      return `## Status of a ${kind}\n\n${status.description}\n\n${fieldList(fieldsOf(status, ''))}`
    },
  )
  return `# Status fields

On Kubernetes, \`kubectl get -o yaml\` shows these fields below \`status\`.

${sections.join('\n\n')}
`
}

function figuresPage(): string {
  const sections = Object.entries(figures).map(
    ([name, { bounds, unit, isPerNode, meaning }]) => `## ${name}

${meaning}

It takes ${bounds.map(asCode).join(' and ')}, with a value such as ${asCode(unit.example)}.${isPerNode ? ' `select` can restrict it to some nodes.' : ''}`,
  )
  return `# Figures for limits

Each entry of [\`spec.limits\`](experiment.md#limits) names one of these figures, as in \`{ figure: reorgDepth, during: recovery, atMost: 20 }\`.
A bound such as \`1.5x\` is a multiple of the figure before the faults. ${absoluteFigures.map(asCode).join(' and ')} take no such bound.

${sections.join('\n\n')}
`
}
