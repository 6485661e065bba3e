// Finds the operator's Service: from TRELLIS_OPERATOR, by its label, or where the chart installs it.
import { resources, type Service } from '../../operator/runtime/resource.ts'
import { UsageError } from '../errors.ts'
import type { Cluster } from './connect.ts'
import { listAll } from './testnet-objects.ts'

export const OPERATOR_LABEL = 'app.kubernetes.io/name=trellis-operator'
const CHART_DEFAULT = { namespace: 'trellis-system', name: 'trellis-operator' }
/** At most this many Services are tried for a testnet. */
const MAX_CANDIDATES = 8

export interface OperatorService {
  readonly namespace: string
  readonly name: string
}

/**
 * Returns the Services that may serve the testnet, the likeliest first. The list is never empty.
 * @throws UsageError if TRELLIS_OPERATOR is malformed
 */
export async function operatorServices(
  cluster: Cluster,
  env: NodeJS.ProcessEnv,
  signal: AbortSignal,
): Promise<OperatorService[]> {
  if (env.TRELLIS_OPERATOR) {
    const [namespace, name, ...rest] = env.TRELLIS_OPERATOR.split('/')
    if (!namespace || !name || rest.length > 0)
      throw new UsageError(`TRELLIS_OPERATOR is ${env.TRELLIS_OPERATOR}`, 'write NAMESPACE/NAME of its Service')
    return [{ namespace, name }]
  }
  // Without permission to list the Services of all namespaces, only those of the testnet's namespace are listed.
  const list = (namespace: string | undefined): Promise<Service[]> =>
    listAll(cluster, resources.services, { namespace, labelSelector: OPERATOR_LABEL }, signal)
  const services = await list(undefined)
    .catch(() => list(cluster.namespace))
    .catch((): Service[] => [])
  return ordered(services, cluster.namespace)
}

/** Puts the Services of the testnet's namespace first, and then those of the chart's default namespace. */
function ordered(services: readonly Service[], namespace: string): OperatorService[] {
  const rank = (service: OperatorService): number => {
    if (service.namespace === namespace) return 0
    return service.namespace === CHART_DEFAULT.namespace ? 1 : 2
  }
  const found = services
    // The Service for scraping has the same label, but not this port.
    .filter(({ spec }) => spec?.ports?.some(({ name }) => name === 'api'))
    .map(({ metadata }) => ({ namespace: metadata.namespace ?? '', name: metadata.name }))
    .sort((a, b) => rank(a) - rank(b) || (`${a.namespace}/${a.name}` < `${b.namespace}/${b.name}` ? -1 : 1))
  return found.length > 0 ? found.slice(0, MAX_CANDIDATES) : [CHART_DEFAULT]
}
