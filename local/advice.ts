// The advice that error messages give about a testnet on this machine: which command to run, and which data it deletes.
// Pure.
import { suggest } from '../foundation/text/command-line.ts'

import type { LocalTestnet } from './state/testnets.ts'

/** Returns the advice to run `trellis down`, which always says whether that deletes data. */
export const downAdvice = (testnet: string, isAttached = false): string =>
  `${suggest`down ${testnet}`} ${isAttached ? 'detaches, and deletes no node' : 'deletes it with its data'}`

export const upAdvice = ({ file, name }: { readonly file: string; readonly name: string }): string =>
  `${suggest`up ${file} --name ${name}`} starts it again with its data`

/** Returns why a testnet has ended although nobody asked for that, or undefined if it runs or was taken down. */
export function lossText({ name, standing, record }: LocalTestnet): string | undefined {
  if (standing === 'dead') return `the supervisor of ${name} is gone`
  return standing === 'stopped' && record?.reason ? `${name} has stopped: ${record.reason}` : undefined
}

/** Returns whether a node that has failed for this reason can only start again without its data. */
export const needsWipe = (reason: string): boolean =>
  /\bis damaged\b|\bthis build cannot read\b|\bholds the chain\b/.test(reason)

/** Returns advice for a node that cannot run or work, for this reason. */
export function restartAdvice(testnet: string, node: string, reason = ''): string {
  return needsWipe(reason)
    ? `${suggest`restart ${testnet} ${node} --wipe`} deletes its data, and it synchronises again`
    : `${suggest`restart ${testnet} ${node}`} starts it again`
}
