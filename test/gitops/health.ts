// What deployment tools make of an object: the kstatus library, and the chart's health check in the Lua of Argo CD.
import { parse } from 'yaml'
import { $ } from 'zx'
import { readText } from '../chart/chart.ts'

const { data: scripts } = parse(readText('files/argocd-health.yaml')) as { data: Record<string, string> }
const argoWords: Readonly<Record<string, string>> = {
  Current: 'Healthy',
  InProgress: 'Progressing',
  Failed: 'Degraded',
}

interface Health {
  readonly status: string
  readonly message: string
}

/** Returns the result of kstatus. `program`: the test tool `health`. @throws Error when the check for Argo CD disagrees */
export async function healthOf(program: string, object: { readonly kind?: string } | undefined): Promise<Health> {
  const script = scripts[`resource.customizations.health.trellis.dev_${object?.kind}`]!
  const run = $({ quiet: true, input: JSON.stringify(object) })`${program} ${script}`
  const { kstatus, argo } = await run.json<{ kstatus: Health; argo: Health }>()
  if (argo.status !== argoWords[kstatus.status] || (kstatus.status === 'Failed' && argo.message !== kstatus.message))
    throw new Error(`kstatus says ${JSON.stringify(kstatus)}, but Argo CD ${JSON.stringify(argo)}`)
  return kstatus
}
