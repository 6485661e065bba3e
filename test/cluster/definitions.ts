// Installs our custom resource definitions on an API server, and waits until they can be used.

import { customResourceDefinitions, fieldPolicies } from '../../tools/generate/crds.ts'
import { testnetText } from '../fixtures/api/testnet-cases.ts'
import { askApi } from './api-request.ts'
import type { ApiAddress } from './api-tier.ts'
import { until } from './until.ts'

const path = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions'

/**
 * Applies the definitions, and waits until the server serves their kinds. Several tests may do so at once. Throws if
 * the server refuses one.
 */
export async function installDefinitions(
  address: ApiAddress,
  definitions = customResourceDefinitions(),
): Promise<void> {
  for (const definition of definitions) {
    const at = `${path}/${definition.metadata.name}`
    const { status, body } = await askApi(address, `${at}?fieldManager=tests&force=true&fieldValidation=Strict`, {
      method: 'PATCH',
      contentType: 'application/apply-patch+yaml',
      body: definition,
    })
    if (status >= 300) throw new Error(`${definition.metadata.name}: ${status} ${body.message}`)
    await until(`${definition.metadata.name} is established`, { withinMs: 20_000 }, async () => {
      const now = await askApi(address, at)
      // The conditions are null until the server's controllers have written a status.
      const conditions =
        (now.body.status as { conditions?: { type: string; status: string }[] | null })?.conditions ?? []
      const bad = conditions.find(({ type }) => type === 'NonStructuralSchema')
      if (bad) throw new Error(JSON.stringify(bad))
      const { group, names } = definition.spec
      const served = await askApi(address, `/apis/${group}/v1alpha1/namespaces/default/${names.plural}?limit=1`)
      return conditions.some(({ type, status }) => type === 'Established' && status === 'True') && served.status === 200
    })
  }
}

/** Applies the policies that complete the definitions, and waits until the server enforces them. */
export async function installFieldPolicies(address: ApiAddress): Promise<void> {
  for (const object of fieldPolicies()) {
    const plural = `${object.kind.toLowerCase().replace(/y$/, 'ie')}s`
    const at = `/apis/${object.apiVersion}/${plural}/${object.metadata.name}`
    const { status, body } = await askApi(address, `${at}?fieldManager=tests&force=true&fieldValidation=Strict`, {
      method: 'PATCH',
      contentType: 'application/apply-patch+yaml',
      body: object,
    })
    if (status >= 300) throw new Error(`${object.metadata.name}: ${status} ${body.message}`)
  }
  const body = testnetText({ groups: [{ name: 'a', role: 'miner', client: { misspelt: 1 } }] })
  const testnets = '/apis/trellis.dev/v1alpha1/namespaces/default/testnets?dryRun=All'
  await until('the policies are enforced', { withinMs: 20_000 }, async () => {
    const { status } = await askApi(address, testnets, { method: 'POST', body })
    return status === 422
  })
}
