// Checks the statuses of a handshake: are the two nodes on the same network?
import type { Status } from './messages.ts'

export type StatusVerdict =
  | { readonly kind: 'ok' }
  /** `reason` is for logs. Only `wrong-network` leads to a ban, because a peer of another version may be upgraded. */
  | { readonly kind: 'wrong'; readonly code: 'wrong-network' | 'wrong-version'; readonly reason: string }

/** Compares identities only, not heads. Both sides reach the same verdict. */
export function judgeStatus(ours: Status, theirs: Status): StatusVerdict {
  if (theirs.chainId !== ours.chainId)
    return { kind: 'wrong', code: 'wrong-network', reason: `chain ${theirs.chainId}, ours is ${ours.chainId}` }
  if (theirs.genesisHash !== ours.genesisHash)
    return {
      kind: 'wrong',
      code: 'wrong-network',
      reason: `genesis ${theirs.genesisHash.slice(0, 16)}, ours is ${ours.genesisHash.slice(0, 16)}`,
    }
  if (theirs.protocolVersion !== ours.protocolVersion)
    return {
      kind: 'wrong',
      code: 'wrong-version',
      reason: `protocol version ${theirs.protocolVersion}, ours is ${ours.protocolVersion}`,
    }
  return { kind: 'ok' }
}
