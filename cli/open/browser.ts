import { spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { temporaryFolder } from '../../sdk/leftovers.ts'
import type { Terminal } from '../terminal.ts'

/**
 * Opens the URL with the program in BROWSER, or with the system's default. If the program fails, this only prints a
 * message.
 * The URL contains the token, and other users can see a program's arguments. So, as in Jupyter, the program gets a
 * private file that redirects to the URL. Returns a function that removes that file.
 */
export function launchBrowser(url: string, terminal: Terminal): () => void {
  const folder = temporaryFolder('open')
  const file = join(folder.path, 'open.html')
  writeFileSync(file, `<!doctype html><meta http-equiv="refresh" content="0; url=${url}">\n`, { mode: 0o600 })
  const program = terminal.env.BROWSER || (process.platform === 'darwin' ? 'open' : 'xdg-open')
  const failed = (): void =>
    terminal.err(`${program} did not open a browser; open the address yourself, or set BROWSER`)
  // The browser is detached, so that Ctrl-C does not end it.
  spawn(program, [pathToFileURL(file).href], { env: terminal.env, detached: true, stdio: 'ignore' })
    .once('error', failed)
    .once('exit', code => code === 0 || failed())
    .unref()
  return folder.remove
}
