// Which changes of the validator set the nodes of a Testnet can make. Pure.

import { apiSettingsOf } from '../../api/client/client-api.ts'
import { hasOwnQuery } from '../../api/client/exec.ts'
import { hasStateSync } from '../../api/client/state-sync.ts'
import { type ChangeSenders, describedChanges } from '../../api/experiment/validator-changes.ts'
import type { ChainPromises } from '../../api/testnet/promises.ts'
import { isProducer } from '../../api/testnet/roles.ts'
import type { Testnet, TestnetGroup } from '../../api/testnet/testnet.ts'
import { describeApi } from '../../clients/families/specs.ts'
import type { NodeSpec } from '../spec.ts'

/**
 * Returns the changes, such as `join` or `leave`, that a group's nodes can make, each with the node that must request
 * it. They come from the client's preset or standard API, and from `exec.validators`. Returns undefined if there are
 * none.
 */
export function changesOfGroup(
  spec: Testnet['spec'],
  group: TestnetGroup,
  { client, settings }: Partial<Pick<NonNullable<NodeSpec['client']>, 'client' | 'settings'>>,
  { validators }: Pick<ChainPromises, 'validators'>,
): ChangeSenders | undefined {
  const hasMembers = settings?.exec?.validators?.rejoinArgs !== undefined
  // `rejoinArgs` marks a cluster like etcd, in which a full node is a member from the start, whatever the file says.
  const mayValidate = isProducer(group) || (group.role === 'full' && !hasMembers)
  if (!client || !settings || !mayValidate || validators === 'fixed') return undefined
  const ofFamily = hasOwnQuery(settings.exec)
    ? describeApi(apiSettingsOf(settings.exec?.api).standard).validatorChanges
    : client.validatorChanges?.(settings, hasStateSync(spec))
  const sender = hasMembers ? 'member' : 'itself'
  const own = describedChanges(settings.exec?.validators).map(({ change }) => [change, sender])
  const changes: ChangeSenders = { ...ofFamily, ...Object.fromEntries(own) }
  return Object.keys(changes).length > 0 ? changes : undefined
}
