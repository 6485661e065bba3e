import { spawn } from 'node:child_process'
import type { Terminal } from '../terminal.ts'

/** Opens the address with the program in BROWSER, or with that of the system. A failure is only reported. */
export function launchBrowser(url: string, terminal: Terminal): void {
  const program = terminal.env.BROWSER || (process.platform === 'darwin' ? 'open' : 'xdg-open')
  const failed = (): void =>
    terminal.err(`${program} did not open a browser; open the address yourself, or set BROWSER`)
  // Detached, so that Ctrl-C does not end the browser.
  spawn(program, [url], { env: terminal.env, detached: true, stdio: 'ignore' })
    .once('error', failed)
    .once('exit', code => code === 0 || failed())
    .unref()
}
