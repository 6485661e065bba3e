// Rules of the variables and volumes in `pod`.

import { volumeKinds } from '../../cluster/pod-contents.ts'
import { SCRIPTS_FOLDER, TOOLS_FOLDER } from '../../cluster/pod-layout.ts'
import type { PodOptions } from '../../cluster/pod-options.ts'
import type { Path, RuleViolation } from '../../parsing/errors.ts'
import { pathParts } from '../../testnet/scripts.ts'

/** The folders of Trellis in a pod. */
const OWN_FOLDERS = ['/etc/trellis', TOOLS_FOLDER, SCRIPTS_FOLDER, '/var/lib/trellis']
const OWN_VARIABLE = /^(POD_NAME|HOME|TRELLIS_.*)$/

const countDefined = (...given: readonly unknown[]): number => given.filter(each => each !== undefined).length

function overlapsOwnFolder(mountPath: string): boolean {
  const path = `/${pathParts(mountPath).join('/')}/`.replace('//', '/')
  return path === '/tmp/' || OWN_FOLDERS.some(own => path.startsWith(`${own}/`) || `${own}/`.startsWith(path))
}

/** Checks the variables, the volumes and the user of the `pod` at this path. */
export function checkPodContents(pod: PodOptions | undefined, path: Path): RuleViolation[] {
  const { env = [], envFrom = [], volumes = [], volumeMounts = [], securityContext } = pod ?? {}
  const violations: RuleViolation[] = []
  const refuse = (condition: unknown, at: Path, message: string, fix: string): void => {
    if (condition) violations.push({ path: [...path, ...at], message, fix })
  }
  const refuseDuplicates = (field: string, key: string, values: readonly string[]): void => {
    for (const [index, value] of values.entries())
      refuse(values.indexOf(value) < index, [field, index, key], `\`${value}\` is used twice`, 'remove one')
  }
  refuseDuplicates(
    'env',
    'name',
    env.map(({ name }) => name),
  )
  refuseDuplicates(
    'volumes',
    'name',
    volumes.map(({ name }) => name),
  )
  refuseDuplicates(
    'volumeMounts',
    'mountPath',
    volumeMounts.map(({ mountPath }) => mountPath),
  )
  for (const [index, { name, value, valueFrom }] of env.entries()) {
    refuse(OWN_VARIABLE.test(name), ['env', index, 'name'], 'is set by Trellis', 'write it in `client.env`')
    const sources = countDefined(value, valueFrom?.secretKeyRef, valueFrom?.configMapKeyRef)
    refuse(sources !== 1, ['env', index], 'needs one source', 'write `value`, or `valueFrom` with one of its fields')
  }
  for (const [index, { secretRef, configMapRef }] of envFrom.entries())
    refuse(
      countDefined(secretRef, configMapRef) !== 1,
      ['envFrom', index],
      'needs one source',
      'write `secretRef` or `configMapRef`',
    )
  for (const [index, volume] of volumes.entries()) {
    const kinds = countDefined(...volumeKinds.map(kind => volume[kind]))
    refuse(kinds !== 1, ['volumes', index], 'needs one source', `write one of ${volumeKinds.join(', ')}`)
  }
  for (const [index, { name, mountPath }] of volumeMounts.entries()) {
    const at = ['volumeMounts', index]
    refuse(
      !volumes.some(volume => volume.name === name),
      [...at, 'name'],
      `\`${name}\` is not in \`volumes\``,
      'add it to the same `pod`',
    )
    refuse(
      overlapsOwnFolder(mountPath),
      [...at, 'mountPath'],
      'overlaps a folder of Trellis',
      `choose one apart from /tmp, ${OWN_FOLDERS.join(', ')}`,
    )
  }
  refuse(
    securityContext?.runAsUser === 0 && securityContext.runAsNonRoot !== false,
    ['securityContext', 'runAsUser'],
    'is root',
    'add `runAsNonRoot: false`, in a namespace that allows it',
  )
  return violations
}
