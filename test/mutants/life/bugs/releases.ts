// Held out: do not read this file if you tune the search.
import { replaceMethod } from '../../planting.ts'
import { decodeCommand } from '../commands.ts'
import type { LifeNode } from '../node.ts'

/** On a chain with an upgrade, the next release executes all blocks by protocol 2, so it cannot sync the history. */
export function applyNewRulesToOldBlocks({ release, ledger }: LifeNode): void {
  if (release !== 'next') return
  replaceMethod(ledger, 'protocolAt', (protocolAt, height) =>
    Number.isFinite(ledger.upgradeHeight) ? 2 : protocolAt(height),
  )
}

/** The previous release refuses data that has the table which the next release adds, so a downgrade fails. */
export function refuseUnknownTable(node: LifeNode): void {
  if (node.release !== 'previous') return
  replaceMethod(node, 'start', start => {
    if (node.load('starts') !== undefined) throw new Error('the database has a table that was not opened: starts')
    start()
  })
}

/**
 * The next release is announced as compatible, but charges another fee for the commands of validators.
 * The releases agree until such a command is executed while both are running.
 */
export function changeRareTransaction({ release, ledger }: LifeNode): void {
  if (release !== 'next') return
  replaceMethod(ledger, 'feeOf', (feeOf, id) => {
    const command = decodeCommand(id)
    return command && command.kind !== 'upgrade' ? feeOf(id) + 1 : feeOf(id)
  })
}
