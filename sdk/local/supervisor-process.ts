// `trellis supervise NAME READY-TIMEOUT-MS`: the process that `up --detach` and the library start. People do not call it.
import { reportToStarter } from '../../local/detach.ts'
import { LocalError } from '../../local/errors.ts'
import { rootOfStateFolders } from '../../local/state-folder.ts'
import { supervise } from '../../local/supervise.ts'
import { listenForInterrupts } from '../interrupts.ts'

/** Resolves with the exit code when the testnet has stopped. Never throws. */
export async function runSupervisor([, name = '', timeoutMs]: readonly string[]): Promise<number> {
  const { stop, force } = listenForInterrupts()
  try {
    await supervise({
      root: rootOfStateFolders(process.env),
      name,
      readyTimeoutMs: Number(timeoutMs),
      stop,
      force,
      onChange: record => reportToStarter({ kind: 'change', record }),
      onReady: record => reportToStarter({ kind: 'ready', record }),
      warn: message => console.error(message),
    })
    return 0
  } catch (error) {
    const { code, message, fix, detail } =
      error instanceof LocalError
        ? error
        : new LocalError('supervisor-gone', String((error as Error).stack ?? error), 'report it')
    reportToStarter({ kind: 'failed', code, message, fix, detail })
    console.error(message)
    return 1
  } finally {
    if (process.connected) process.disconnect?.()
  }
}
