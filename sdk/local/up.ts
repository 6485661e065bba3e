// Starts a testnet on this machine under a supervisor that outlives the caller.
import { resolve } from 'node:path'
import { superviseDetached } from '../../local/detach.ts'
import type { ProvisionedTestnet } from '../../local/provision.ts'
import type { TestnetRecord } from '../../local/record.ts'
import { discardUnused } from '../../local/state-folder.ts'
import { stopTestnet } from '../../local/stop-testnet.ts'
import { findTestnet } from '../../local/testnets.ts'

/**
 * Runs the program of this process again as the supervisor (supervisor-process.ts), and returns the record once the nodes are
 * ready. Throws LocalError, and then no process is left.
 */
export async function runDetached(
  root: string,
  { folder, record: { name } }: ProvisionedTestnet,
  readyTimeoutMs: number,
  stop: AbortSignal,
  onChange: (record: TestnetRecord) => void,
): Promise<TestnetRecord> {
  const entry = resolve(process.argv[1] ?? '')
  const command = [process.execPath, entry, 'supervise', name, String(readyTimeoutMs)]
  try {
    return await superviseDetached(command, folder, stop, onChange)
  } catch (error) {
    // The supervisor ends its nodes itself, unless it was killed, perhaps before it took over from this process.
    const left = findTestnet(root, name)
    const isOurs = left?.record?.supervisor?.pid === process.pid
    if (left?.record && (isOurs || left.standing === 'dead')) {
      await stopTestnet({ ...left, record: { ...left.record, supervisor: null } }, () => {})
      discardUnused(folder)
    }
    throw error
  }
}
