// Generates the admission policy that completes a definition. A field that is either a name or an object has no type in the
// schema, so the API server keeps unknown fields below it, and the definition's rules cannot read it. A policy can.
import type { PolicyValidation } from '../../../api/check/cluster/rules.ts'
import { KEEPS_UNKNOWN, type Schema } from './structural.ts'

/** Returns a validation for each object in a union below `spec`, which refuses its unknown fields. */
export const unknownFieldValidations = (spec: Schema): PolicyValidation[] =>
  findOpenObjects(spec, []).map(({ path, fields }) => {
    const known = fields.map(field => `'${field}'`).join(', ')
    const unknown = findUnknownInCel('dyn(object.spec)', "'spec'", path, `[${known}]`)
    return {
      expression: `size(${unknown}) == 0`,
      messageExpression: `'unknown field "' + ${unknown}[0] + '": the fields there are ${fields.join(', ')}'`,
    }
  })

/** In a path, these stand for each item of a list and for each value of a map. */
const ITEM = '[]'
const VALUE = '{}'

function findOpenObjects(node: Schema, path: readonly string[]): { path: readonly string[]; fields: string[] }[] {
  const fields = (node.properties ?? {}) as Record<string, Schema>
  const children = Object.entries({ ...fields, [ITEM]: node.items, [VALUE]: node.additionalProperties })
  const below = children.flatMap(([step, child]) => (child ? findOpenObjects(child as Schema, [...path, step]) : []))
  return node[KEEPS_UNKNOWN] && node.properties ? [{ path, fields: Object.keys(fields) }, ...below] : below
}

/** Returns CEL for a list with the paths of unknown fields. `value`, its `place` and the list `known` are CEL too. */
function findUnknownInCel(value: string, place: string, [step, ...rest]: readonly string[], known: string): string {
  const isMap = `type(${value}) == map`
  if (step === undefined)
    return `(${isMap} ? ${value}.filter(field, !(field in ${known})).map(field, ${place} + '.' + field) : [])`
  if (step !== ITEM && step !== VALUE) {
    const below = findUnknownInCel(`${value}.${step}`, `${place} + '.${step}'`, rest, known)
    return `(${isMap} && has(${value}.${step}) ? ${below} : [])`
  }
  const each = `each${rest.length}`
  // CEL has no index of an item in Kubernetes 1.30, so the path has its name.
  const below =
    step === ITEM
      ? findUnknownInCel(each, `${place} + '[' + ${each}.?name.orValue('') + ']'`, rest, known)
      : findUnknownInCel(`${value}[${each}]`, `${place} + '.' + ${each}`, rest, known)
  return `${value}.map(${each}, ${below}).filter(found, size(found) > 0).map(found, found[0])`
}

/** Returns the policy and its binding, which are named like the definition; nothing if there are no validations. */
export function fieldPolicy(group: string, plural: string, validations: readonly PolicyValidation[]) {
  if (validations.length === 0) return []
  const apiVersion = 'admissionregistration.k8s.io/v1'
  const metadata = { name: `${plural}.${group}` }
  const rule = { apiGroups: [group], apiVersions: ['*'], operations: ['CREATE', 'UPDATE'], resources: [plural] }
  // An object that was stored before the policy must still be able to lose its finalizers.
  const isNewSpec = { name: 'new-spec', expression: 'oldObject == null || object.spec != oldObject.spec' }
  return [
    {
      apiVersion,
      kind: 'ValidatingAdmissionPolicy',
      metadata,
      spec: { matchConstraints: { resourceRules: [rule] }, matchConditions: [isNewSpec], validations },
    },
    {
      apiVersion,
      kind: 'ValidatingAdmissionPolicyBinding',
      metadata,
      spec: { policyName: metadata.name, validationActions: ['Deny'] },
    },
  ]
}
