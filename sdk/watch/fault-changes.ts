// Reports at once that a fault began or ended on this machine. The next round of the feed can be seconds away: it waits for
// silent nodes, and pauses longer in large testnets.
import { watch } from 'node:fs'
import { basename } from 'node:path'
import { readProgress } from '../../local/experiment-progress.ts'
import { progressFile } from '../../local/state-folder.ts'

/** Watches the faults until the signal. Does nothing if the folder of the testnet cannot be watched. */
export function watchFaults(folder: string, signal: AbortSignal, onChange: () => void): void {
  let known = ''
  const compare = (_event: string, file: string | null): void => {
    if (file !== basename(progressFile(folder))) return
    const states = (readProgress(folder)?.faults ?? []).map(({ state }) => state).join()
    if (states !== known) onChange()
    known = states
  }
  try {
    watch(folder, { signal, persistent: false }, compare).on('error', () => {})
  } catch {
    // The rounds still show the change.
  }
}
