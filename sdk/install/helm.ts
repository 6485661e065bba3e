// Builds the Helm command lines for the operator's release.
import { shellLine } from '../../foundation/text/command-line.ts'

export const RELEASE = 'trellis'
export const INSTALL_NAMESPACE = 'trellis-system'

export interface HelmPlace {
  /** `true` means the current context. */
  readonly context?: string | true
  readonly namespace?: string
  readonly kubeconfig?: string
}

/** Returns the Helm command with these words, and with the options for this cluster and namespace. */
export const helmLine = ({ context, namespace, kubeconfig }: HelmPlace, words: readonly string[]): string =>
  shellLine(
    'helm',
    ...words,
    '--namespace',
    namespace ?? INSTALL_NAMESPACE,
    ...(typeof context === 'string' ? ['--kube-context', context] : []),
    ...(kubeconfig === undefined ? [] : ['--kubeconfig', kubeconfig]),
  )

/** Gives the key of each image in the chart's values. */
export const imageValueKeys = { operator: 'image', node: 'nodes.image', agent: 'agent.image' } as const

/** Returns the Helm options that set the images. They replace the tags and digests of an earlier release. */
export function imageValues(tag: string, registry: string | undefined): string[] {
  return Object.entries(imageValueKeys).flatMap(([name, key]) => {
    const repository = `trellis-${name}`
    const place = registry === undefined ? repository : `${registry}/${repository}`
    return ['--set', `${key}.repository=${place},${key}.tag=${tag},${key}.digest=`]
  })
}
