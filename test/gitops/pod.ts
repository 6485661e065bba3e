// Runs the command of a pod on this machine, with the permissions of the pod's service account.
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { $, fs, tmpdir } from 'zx'
import type { Pod } from '../../operator/runtime/resource.ts'
import type { SimulatedCluster } from '../support/simulated-cluster.ts'

/** Resolves when the command has ended. It must be one of Node. */
export async function runPod({ tier }: SimulatedCluster, { metadata, spec }: Pod) {
  const folder = tmpdir()
  onTestFinished(() => fs.remove(folder))
  const account = [spec?.serviceAccountName, '-n', metadata.namespace, '--kubeconfig', tier.kubeconfig]
  const token = await $`${join(tier.binaries, 'kubectl')} create token ${account}`.quiet()
  await fs.writeFile(join(folder, 'token'), token.stdout.trim())
  await fs.writeFile(join(folder, 'ca.crt'), tier.ca)
  const { command = [], env: variables = [] } = spec!.containers[0]!
  const { hostname, port } = new URL(tier.url)
  const env = {
    ...Object.fromEntries(variables.map(({ name, value }) => [name, value])),
    NODE_EXTRA_CA_CERTS: join(folder, 'ca.crt'),
    KUBERNETES_SERVICE_HOST: hostname,
    KUBERNETES_SERVICE_PORT: port,
  }
  const run = $({ env, quiet: true, nothrow: true })`${process.execPath} ${command.slice(1)}`
  onTestFinished(() => void run.child?.kill())
  const result = await run
  return { exitCode: result.exitCode ?? -1, output: result.text() }
}
