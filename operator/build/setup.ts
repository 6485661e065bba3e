// The Secret with the files of a testnet's setup. It is created when the setup has run (testnet/setup-keeper.ts).
import type { Testnet } from '../../api/testnet/testnet.ts'
import { storedSetup } from '../../clients/setup/stored.ts'
import { clientOf } from '../../testnet/expand.ts'
import type { Secret } from '../runtime/resource.ts'
import type { BuildInput } from './input.ts'
import { commonLabels } from './names.ts'

type TestnetOwner = BuildInput['owner']

const VOLUME = 'setup'

export const hasSetup = (spec: Testnet['spec']): boolean =>
  spec.groups.some(group => clientOf({ spec }, group)?.client.hasSetup)

/** The name has a part of the uid, so that no pod can mount the Secret of a deleted testnet of the same name. */
export const setupObject = ({ name, uid }: Pick<TestnetOwner, 'name' | 'uid'>): string =>
  `${name}--setup.${uid.replaceAll('-', '').slice(0, 8) || 'new'}`

/** `files`: in base64. */
export const setupSecret = (owner: TestnetOwner, namespace: string, files: string): Secret => ({
  metadata: { name: setupObject(owner), namespace, labels: commonLabels(owner.name), ownerReferences: [owner] },
  type: 'Opaque',
  immutable: true,
  data: { [storedSetup.key]: files },
})

/** The Secret is optional, because the first pods start before it exists. */
export const setupVolume = (owner: TestnetOwner) => ({
  name: VOLUME,
  secret: { secretName: setupObject(owner), optional: true },
})

export const setupMount = { name: VOLUME, mountPath: storedSetup.folder, readOnly: true } as const
