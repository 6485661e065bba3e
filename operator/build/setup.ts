// The Secret with the files of a testnet's setup. It is created when the setup has run (testnet/setup-keeper.ts).
import type { Testnet } from '../../api/testnet/testnet.ts'
import { storedSetup } from '../../clients/setup/stored.ts'
import { clientOf } from '../../testnet/expand.ts'
import type { Secret } from '../runtime/resource.ts'
import type { BuildInput } from './input.ts'
import { commonLabels } from './names.ts'

type TestnetOwner = BuildInput['owner']

const VOLUME = 'setup'

/** Returns whether a client has a *setup*, which makes files such as the genesis once for all nodes. */
export const hasSetup = (spec: Testnet['spec']): boolean =>
  spec.groups.some(group => clientOf({ spec }, group)?.client.hasSetup)

/**
 * Returns the name of the Secret. It contains a part of the uid, so that no pod can mount the Secret of a deleted
 * testnet with the same name.
 */
export const setupObject = ({ name, uid }: Pick<TestnetOwner, 'name' | 'uid'>): string =>
  `${name}--setup.${uid.replaceAll('-', '').slice(0, 8) || 'new'}`

/** Returns the Secret with the result of the setup. `files` is already in base64. */
export const setupSecret = (owner: TestnetOwner, namespace: string, files: string): Secret => ({
  metadata: { name: setupObject(owner), namespace, labels: commonLabels(owner.name), ownerReferences: [owner] },
  type: 'Opaque',
  immutable: true,
  data: { [storedSetup.key]: files },
})

/** Returns the volume for that Secret. It is optional, because the first pods start before the Secret exists. */
export const setupVolume = (owner: TestnetOwner) => ({
  name: VOLUME,
  secret: { secretName: setupObject(owner), optional: true },
})

export const setupMount = { name: VOLUME, mountPath: storedSetup.folder, readOnly: true } as const
