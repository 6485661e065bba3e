// Starts two API servers for all `*.api.test.ts` files of a run, one alone and one with controllers. Files share them, so each works
// in a namespace or under names of its own; one that stops, restarts or starves a server starts its own with `apiTier.up()`.
//
//     const tier = inject('apiTier')
//     describe.skipIf(tier.missing !== undefined)('...', () => { ... use tier.address ... })
import type { TestProject } from 'vitest/node'
import { type ApiAddress, type ApiTier, apiTier } from './api-tier.ts'
import { startControlPlane } from './control-plane.ts'

/** What the setup passes to the tests. It has either `missing` or the addresses. */
export interface ProvidedTier {
  /** This says why no API server can run here. The tests that need one then count as skipped. */
  readonly missing?: string
  readonly address?: ApiAddress
  /** This is the API server with controllers, which `sharedCluster()` uses. */
  readonly controlPlane?: ApiAddress
}

declare module 'vitest' {
  export interface ProvidedContext {
    apiTier: ProvidedTier
  }
}

export default async function setup(project: TestProject): Promise<() => Promise<void>> {
  const missing = await apiTier.missing()
  if (missing !== undefined) {
    console.error(`tests against an API server are skipped: ${missing}`)
    project.provide('apiTier', { missing })
    return async () => {}
  }
  const [alone, controlled] = await Promise.all([apiTier.up(), startControlPlane()])
  project.provide('apiTier', { address: addressOf(alone), controlPlane: addressOf(controlled) })
  return async () => void (await Promise.all([alone.down(), controlled.down()]))
}

const addressOf = ({ url, ca, token, kubeconfig, binaries }: ApiTier): ApiAddress => ({
  url,
  ca,
  token,
  kubeconfig,
  binaries,
})
