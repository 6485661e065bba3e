// Derives the secp256k1 identity of a node, which any client can ask for with a placeholder.

import { secp256k1 } from '@noble/curves/secp256k1.js'
import { sha256 } from '@noble/hashes/sha2.js'
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js'

/**
 * Returns the private key of a node. Its peers must know its identity, so the key follows from the public key by which
 * Trellis names the node.
 */
export const nodeKey = (publicKey: string): Uint8Array => sha256(utf8ToBytes(`devp2p ${publicKey}`))

/** Returns a node's id as 128 hex digits, as in `enode://ID@host:port`. */
export const enodeId = (publicKey: string): string =>
  bytesToHex(secp256k1.getPublicKey(nodeKey(publicKey), false).subarray(1))
