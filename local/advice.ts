// Advice about a testnet of this machine: commands to run, and which data they delete. Pure.

/** Always says which data `down` deletes. */
export const downAdvice = (testnet: string, isAttached = false): string =>
  `\`trellis down ${testnet}\` ${isAttached ? 'detaches, and deletes no node' : 'deletes it with its data'}`

export const upAdvice = ({ file, name }: { readonly file: string; readonly name: string }): string =>
  `\`trellis up ${file} --name ${name}\` starts it again with its data`

/** Whether another start cannot help, so that the node must restart without its data. */
export const needsWipe = (reason: string): boolean =>
  /\bis damaged\b|\bthis build cannot read\b|\bholds the chain\b/.test(reason)

/** Returns advice for a node that cannot run or work, for this reason. */
export function restartAdvice(testnet: string, node: string, reason = ''): string {
  const command = `trellis restart ${testnet} ${node}`
  return needsWipe(reason)
    ? `\`${command} --wipe\` deletes its data, and it synchronises again`
    : `\`${command}\` starts it again`
}
