// An API server with our definitions, and the controllers that the operator relies on. Nothing runs its pods.
import { join } from 'node:path'
import { type ApiTier, type ApiTierOptions, apiTier } from './api-tier.ts'
import { startComponent } from './component.ts'
import { installDefinitions } from './definitions.ts'

const controllers = [
  'statefulset-controller',
  'job-controller',
  'garbage-collector-controller',
  'namespace-controller',
  'resourcequota-controller',
  'persistentvolumeclaim-protection-controller',
]

export async function startControlPlane(
  options: ApiTierOptions = {},
  definitions?: Parameters<typeof installDefinitions>[1],
): Promise<ApiTier> {
  const tier = await apiTier.up(options)
  // The definitions come before the garbage collector, which looks for new kinds only at its start and then every 30 s.
  await installDefinitions(tier, definitions).catch(async error => {
    await tier.down()
    throw error
  })
  const manager = startComponent(
    'kube-controller-manager',
    join(tier.binaries, 'kube-controller-manager'),
    [
      `--kubeconfig=${tier.kubeconfig}`,
      `--controllers=${controllers.join(',')}`,
      '--leader-elect=false',
      '--kube-api-qps=500',
      '--kube-api-burst=1000',
      '--concurrent-statefulset-syncs=20',
      '--secure-port=0',
      '--profiling=false',
    ],
    { cwd: tier.state, logFile: join(tier.state, 'kube-controller-manager.log') },
  )
  const down = async (): Promise<void> => {
    await manager.kill()
    await tier.down()
  }
  return { ...tier, down }
}
