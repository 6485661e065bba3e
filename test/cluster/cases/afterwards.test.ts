// After all other cases (vitest.config.ts): the operator has used exactly what its roles grant, and no namespace hangs in its deletion.
// @module-tag full
import { beforeAll, describe, expect, test } from 'vitest'
import { type KubeObject, resource, resources } from '../../../operator/runtime/resource.ts'
import { auditOf, isDenied, type PolicyRule, verbsGranted, verbsOf } from '../audit.ts'
import { installed, release } from '../chart.ts'
import { list } from '../cluster-api.ts'
import { auditLog } from '../cluster-plan.ts'
import { stateOf } from '../explanation.ts'
import { CASE_LABEL } from '../testnets.ts'
import { given, notInstallable, notOurMachines } from '../under-test.ts'
import { until } from '../until.ts'

interface Role extends KubeObject {
  readonly rules?: readonly PolicyRule[] | null
}
interface Binding extends KubeObject {
  readonly roleRef: { readonly kind: string; readonly name: string }
  readonly subjects?: readonly { readonly kind: string; readonly name: string; readonly namespace?: string }[]
}
const rbac = 'rbac.authorization.k8s.io/v1'
const roles = resource<Role>(rbac, 'Role', 'roles')
const clusterRoles = resource<Role>(rbac, 'ClusterRole', 'clusterroles', { namespaced: false })
const bindings = resource<Binding>(rbac, 'RoleBinding', 'rolebindings')
const clusterBindings = resource<Binding>(rbac, 'ClusterRoleBinding', 'clusterrolebindings', { namespaced: false })

/** What the roles bound to the operator's service account grant, wherever. */
async function granted(): Promise<Set<string>> {
  const mine = ({ subjects = [] }: Binding) =>
    subjects.some(
      ({ kind, name, namespace }) =>
        kind === 'ServiceAccount' && name === release.deployment && namespace === release.namespace,
    )
  const bound = [...(await list(bindings)), ...(await list(clusterBindings))].filter(mine)
  const all = [...(await list(roles)), ...(await list(clusterRoles))]
  const named = (kind: string, name: string, namespace: string | undefined) =>
    all.find(
      role =>
        role.kind === kind &&
        role.metadata.name === name &&
        (kind === 'ClusterRole' || role.metadata.namespace === namespace),
    )
  const rules = bound.flatMap(
    ({ metadata, roleRef }) => named(roleRef.kind, roleRef.name, metadata.namespace)?.rules ?? [],
  )
  return verbsGranted(rules)
}

describe.skipIf(notOurMachines)('the operator’s permissions', () => {
  let used: Set<string>
  let denied: Set<string>
  let grants: Set<string>
  beforeAll(async () => {
    await installed()
    const user = `system:serviceaccount:${release.namespace}:${release.deployment}`
    const events = await auditOf(auditLog(given.machines!), user)
    used = verbsOf(events.filter(event => !isDenied(event)))
    denied = verbsOf(events.filter(isDenied))
    grants = await granted()
  })

  test('are enough', () => {
    // An operator that outlives its roles, while the chart is uninstalled, is refused what they granted.
    expect([...denied].filter(verb => !grants.has(verb))).toEqual([])
  })

  test('are what it used in this run', () => {
    expect(used.size).toBeGreaterThan(10)
    expect([...used].toSorted()).toEqual([...grants].toSorted())
  })
})

const terminating = async (): Promise<string[]> =>
  (await list(resources.namespaces, undefined, CASE_LABEL))
    .filter(({ metadata }) => metadata.deletionTimestamp)
    .map(({ metadata }) => metadata.name)

test.skipIf(notInstallable)('every namespace that a case deleted is gone', async () => {
  const describe = async () => {
    const states = (await terminating()).map(async name => `${name}\n${await stateOf(name)}`)
    return (await Promise.all(states)).join('\n')
  }
  const wait = { withinMs: 90_000, everyMs: 200, describe }
  await until('the namespaces are gone', wait, async () => (await terminating()).length === 0)
})
