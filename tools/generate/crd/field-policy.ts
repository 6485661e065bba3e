// Generates the admission policy that completes a custom resource definition. A field that is a union, such as a name
// or an object, has no type in the definition's schema. So the API server keeps unknown fields below it, and the
// definition's own rules cannot read it. An admission policy can read it, and refuses those fields.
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

/** In a path, `ITEM` stands for each item of a list, and `VALUE` for each value of a map. */
const ITEM = '[]'
const VALUE = '{}'

/** Returns the path and the known fields of each object in which the API server would keep unknown fields. */
function findOpenObjects(node: Schema, path: readonly string[]): { path: readonly string[]; fields: string[] }[] {
  const fields = (node.properties ?? {}) as Record<string, Schema>
  const children = Object.entries({ ...fields, [ITEM]: node.items, [VALUE]: node.additionalProperties })
  const below = children.flatMap(([step, child]) => (child ? findOpenObjects(child as Schema, [...path, step]) : []))
  return node[KEEPS_UNKNOWN] && node.properties ? [{ path, fields: Object.keys(fields) }, ...below] : below
}

/**
 * Returns a CEL expression that lists the paths of the unknown fields. The arguments `value` (the object to search),
 * `place` (its path) and `known` (the list of allowed names) are CEL expressions too.
 */
function findUnknownInCel(value: string, place: string, [step, ...rest]: readonly string[], known: string): string {
  const isMap = `type(${value}) == map`
  if (step === undefined)
    return `(${isMap} ? ${value}.filter(field, !(field in ${known})).map(field, ${place} + '.' + field) : [])`
  if (step !== ITEM && step !== VALUE) {
    const below = findUnknownInCel(`${value}.${step}`, `${place} + '.${step}'`, rest, known)
    return `(${isMap} && has(${value}.${step}) ? ${below} : [])`
  }
  const each = `each${rest.length}`
  // In Kubernetes 1.30, CEL cannot get the index of an item, so the reported path has the item's name.
  const below =
    step === ITEM
      ? findUnknownInCel(each, `${place} + '[' + ${each}.?name.orValue('') + ']'`, rest, known)
      : findUnknownInCel(`${value}[${each}]`, `${place} + '.' + ${each}`, rest, known)
  return `${value}.map(${each}, ${below}).filter(found, size(found) > 0).map(found, found[0])`
}

/**
 * Returns the policy and its binding, which are named like the definition. The list is empty if there are no
 * validations.
 */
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
