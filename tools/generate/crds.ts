// Generates the custom resource definitions in charts/trellis/templates/crds/ from the schemas that parse files.

import { stringify } from 'yaml'
import type { z } from 'zod'
import type { KindRules } from '../../api/check/cluster/rules.ts'
import { testnetRules } from '../../api/check/cluster/testnet-rules.ts'
import { experimentStatusSchema, testnetStatusSchema } from '../../api/cluster/status.ts'
import { testnetSchema } from '../../api/testnet/testnet.ts'
import { experimentSchema } from '../../chaos/experiment/schema.ts'
import { experimentRules } from '../../chaos/experiment/server-rules.ts'
import { fieldPolicy, unknownFieldValidations } from './crd/field-policy.ts'
import { withoutLengths, withoutRepeatedTexts } from './crd/short-texts.ts'
import { type Schema, structural } from './crd/structural.ts'
import { toDocumentedSchema } from './documented.ts'

const GROUP = 'trellis.dev'

interface Column {
  readonly name: string
  readonly type: 'string' | 'integer' | 'boolean' | 'date'
  readonly jsonPath: string
  readonly description?: string
  /** A column with the priority 1 appears only with `-o wide`. */
  readonly priority?: 1
}

interface KindDefinition {
  readonly kind: string
  readonly plural: string
  readonly shortName: string
  readonly schema: z.ZodType
  readonly status: z.ZodType
  readonly rules: KindRules
  readonly columns: readonly Column[]
}

const condition = (type: string, field: string): string => `.status.conditions[?(@.type=="${type}")].${field}`
const age: Column = { name: 'Age', type: 'date', jsonPath: '.metadata.creationTimestamp' }

const definitions: readonly KindDefinition[] = [
  {
    kind: 'Testnet',
    plural: 'testnets',
    shortName: 'tn',
    schema: testnetSchema,
    status: testnetStatusSchema,
    rules: testnetRules,
    columns: [
      { name: 'Ready', type: 'string', jsonPath: condition('Ready', 'status') },
      { name: 'Nodes', type: 'string', jsonPath: '.status.nodes.summary', description: 'ready/desired' },
      {
        name: 'Height',
        type: 'integer',
        jsonPath: '.status.height.max',
        description: 'Of the highest head, 5 to 30 s ago',
      },
      { name: 'Heads', type: 'integer', jsonPath: '.status.headCount', description: 'Different heads at one moment' },
      age,
      {
        name: 'Lowest',
        type: 'integer',
        jsonPath: '.status.height.min',
        description: 'Of the lowest head',
        priority: 1,
      },
      { name: 'Finalized', type: 'integer', jsonPath: '.status.finalizedHeight', priority: 1 },
      { name: 'Suspended', type: 'boolean', jsonPath: '.spec.suspend', priority: 1 },
      { name: 'Stack', type: 'string', jsonPath: '.status.stack', priority: 1 },
      { name: 'Reason', type: 'string', jsonPath: condition('Ready', 'reason'), priority: 1 },
      { name: 'Message', type: 'string', jsonPath: condition('Ready', 'message'), priority: 1 },
    ],
  },
  {
    kind: 'ChaosExperiment',
    plural: 'chaosexperiments',
    shortName: 'chaos',
    schema: experimentSchema,
    status: experimentStatusSchema,
    rules: experimentRules,
    columns: [
      { name: 'Phase', type: 'string', jsonPath: '.status.phase' },
      { name: 'Reason', type: 'string', jsonPath: '.status.reason' },
      { name: 'Heal', type: 'string', jsonPath: '.status.healTime', description: 'To one head on all nodes' },
      { name: 'Reorg', type: 'integer', jsonPath: '.status.deepestReorg', description: 'Blocks undone at most' },
      { name: 'Testnet', type: 'string', jsonPath: '.spec.testnet' },
      age,
      { name: 'Fidelity', type: 'string', jsonPath: '.status.fidelity', priority: 1 },
      { name: 'Message', type: 'string', jsonPath: '.status.message', priority: 1 },
      { name: 'Next', type: 'string', jsonPath: '.status.runs.nextTime', priority: 1 },
    ],
  },
]

/** Returns the schema of the kind. In its metadata only the name may have a schema. */
function openApi({ kind, schema, status, rules }: KindDefinition): Schema {
  const { description, properties = {} } = toDocumentedSchema(schema, kind, 'openapi-3.0')
  const top = {
    type: 'object',
    description,
    required: ['spec'],
    properties: {
      apiVersion: { type: 'string', description: properties.apiVersion?.description },
      kind: { type: 'string', description: properties.kind?.description },
      metadata: { type: 'object', properties: { name: properties.metadata?.properties?.name } },
      spec: properties.spec,
      // kstatus, with which tools such as Helm wait for objects, counts an object without a status as ready. This
      // default makes it wait for the operator.
      status: { ...toDocumentedSchema(status, `${kind}.status`, 'openapi-3.0'), default: { observedGeneration: 0 } },
    },
  }
  return withoutRepeatedTexts(withoutLengths(structural(top, rules)))
}

/** Returns the definitions as objects that can be applied to a cluster. */
export const customResourceDefinitions = () =>
  definitions.map(definition => {
    const { kind, plural, shortName, columns } = definition
    const singular = kind.toLowerCase()
    return {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `${plural}.${GROUP}` },
      spec: {
        group: GROUP,
        scope: 'Namespaced',
        names: { kind, listKind: `${kind}List`, plural, singular, shortNames: [shortName], categories: ['trellis'] },
        versions: [
          {
            name: 'v1alpha1',
            served: true,
            storage: true,
            subresources: { status: {} },
            additionalPrinterColumns: columns,
            schema: { openAPIV3Schema: openApi(definition) },
          },
        ],
      },
    }
  })

/** Returns the admission policies that complete the definitions, with their bindings. */
export const fieldPolicies = () =>
  definitions.flatMap(definition => {
    const { spec } = openApi(definition).properties as { spec: Schema }
    const { validations = [] } = definition.rules
    return fieldPolicy(GROUP, definition.plural, [...validations, ...unknownFieldValidations(spec)])
  })

/** Returns the admission policies as a template of the chart. */
export function fieldPolicyTemplate(): string {
  const documents = fieldPolicies().map(object => stringify(object, { lineWidth: 0 }))
  return `# Generated from the schemas in api/ by \`npm run generate\`.
{{- if .Values.crds.enabled }}
${documents.join('---\n')}{{- end }}
`
}

/** Returns the definitions as templates of the chart, by path. */
export function crdTemplates(): Record<string, string> {
  return Object.fromEntries(
    customResourceDefinitions().map(definition => {
      const { kind, metadata, ...rest } = definition
      const yaml = stringify({ apiVersion: rest.apiVersion, kind }, { lineWidth: 0 })
      const spec = stringify({ spec: rest.spec }, { lineWidth: 0, aliasDuplicateObjects: false })
      if (spec.includes('{{')) throw new Error(`${metadata.name} contains "{{", which Helm would take for a template`)
      const template = `# Generated from the schemas in api/ by \`npm run generate\`.
{{- if .Values.crds.enabled }}
${yaml}metadata:
  name: ${metadata.name}
  {{- if .Values.crds.keep }}
  annotations:
    # Uninstalling the chart leaves the definitions, and with them the testnets.
    helm.sh/resource-policy: keep
  {{- end }}
${spec}{{- end }}
`
      return [`charts/trellis/templates/crds/${definition.spec.names.plural}.yaml`, template]
    }),
  )
}
