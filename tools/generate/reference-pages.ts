// The reference of the fields of both kinds, generated from their schemas.
import { unchangeableFields } from '../../api/check/unchangeable.ts'
import { experimentStatusSchema, testnetStatusSchema } from '../../api/status.ts'
import { testnetSchema } from '../../api/testnet.ts'
import { experimentSchema } from '../../chaos/experiment/schema.ts'
import { faultKinds } from '../../chaos/faults/table.ts'
import { absoluteFigures, figures } from '../../chaos/model/limits.ts'
import { asCode, type FieldSchema, toDocumentedSchema } from './documented.ts'
import { fieldList, fieldSections, fieldsOf, innerObjectOf } from './field-lists.ts'

const indexPage = `# Fields and units

The reference lists every field of the two kinds of documents, with its meaning, its default and its limits.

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

function documentSections(document: FieldSchema, elsewhere: Record<string, string>): string {
  return `${fieldSections(fieldsOf(document.properties!.spec!, '', elsewhere))}

## Fields beside spec

${fieldList(fieldsOf(document, '').filter(({ name }) => name !== 'spec'))}`
}

const testnetPage = (testnet: FieldSchema): string => `# Testnet fields

${testnet.description} The headings are the fields of its \`spec\`. [The guide](../start/testnets.md) has an example.

${documentSections(testnet, { 'groups[].client': 'Its fields have [a page of their own](client.md).' })}

## What a live testnet cannot change

| field | why | instead |
|---|---|---|
${unchangeableFields.map(({ path, message, fix }) => `| \`${path}\` | ${message} | ${fix} |`).join('\n')}
`

function clientPage(testnet: FieldSchema): string {
  const client = testnet.properties!.spec!.properties!.groups!.items!.properties!.client!
  return `# Client fields

The headings are the fields of \`spec.groups[].client\` in a [Testnet](testnet.md#groups), and of \`client\` in a preset.
[The guide](../guides/own-client.md) has an example.

${fieldSections(fieldsOf(innerObjectOf(client)[0]!, ''))}
`
}

function experimentPage(): string {
  const experiment = toDocumentedSchema(experimentSchema, 'ChaosExperiment', 'openapi-3.0')
  const faultPages = faultKinds.map(kind => [`faults[].${kind}`, `See [\`${kind}\`](faults/${kind}.md).`])
  return `# ChaosExperiment fields

${experiment.description} The headings are the fields of its \`spec\`. [The guide](../guides/experiments.md) has an example.

${documentSections(experiment, Object.fromEntries(faultPages))}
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
