// Helm command lines for the operator's release.

import { shellLine } from '../shell-line.ts'

export const RELEASE = 'trellis'
export const INSTALL_NAMESPACE = 'trellis-system'

export interface HelmPlace {
  /** True means the current one. */
  readonly context?: string | true
  readonly namespace?: string
  readonly kubeconfig?: string
}

/** `words`, with Helm's options for this cluster and namespace. */
export const helmLine = ({ context, namespace, kubeconfig }: HelmPlace, words: readonly string[]): string =>
  shellLine(
    'helm',
    ...words,
    '--namespace',
    namespace ?? INSTALL_NAMESPACE,
    ...(typeof context === 'string' ? ['--kube-context', context] : []),
    ...(kubeconfig === undefined ? [] : ['--kubeconfig', kubeconfig]),
  )

/** Where the chart's values describe each image. */
export const imageValueKeys = { operator: 'image', node: 'nodes.image', agent: 'agent.image' } as const

/** Options that set the images. They replace tags and digests that an earlier release had. */
export function imageValues(tag: string, registry: string | undefined): string[] {
  return Object.entries(imageValueKeys).flatMap(([name, key]) => {
    const repository = `trellis-${name}`
    const place = registry === undefined ? repository : `${registry}/${repository}`
    return ['--set', `${key}.repository=${place},${key}.tag=${tag},${key}.digest=`]
  })
}
