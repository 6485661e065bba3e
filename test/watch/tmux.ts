// A real terminal for the dashboard: a separate tmux server, keys sent to it, and the text on its screen.
import { execFile, execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import { identityOf } from '../../local/state/process-identity.ts'
import { until } from '../cluster/until.ts'

const run = promisify(execFile)
const POLL_MS = 100
/** The program starts in two seconds; on a machine that has much else to do in twenty. */
const WITHIN_MS = 45_000

/** Why there is no tmux; undefined when there is one. */
export function tmuxMissing(): string | undefined {
  try {
    execFileSync('tmux', ['-V'])
    return undefined
  } catch {
    return 'there is no tmux: apt-get install tmux'
  }
}

export interface Size {
  readonly columns: number
  readonly rows: number
}

export class TmuxScreen {
  readonly #server: string

  private constructor(server: string) {
    this.#server = server
  }

  /** Runs a shell command in a terminal of that size. The shell stays when the command has ended. */
  static async start(
    command: string,
    env: Readonly<Record<string, string>>,
    { columns, rows }: Size,
  ): Promise<TmuxScreen> {
    const screen = new TmuxScreen(`trellis-${randomBytes(4).toString('hex')}`)
    const size = ['-x', String(columns), '-y', String(rows)]
    const variables = Object.entries(env).flatMap(([name, value]) => ['-e', `${name}=${value}`])
    await screen.tmux('-f', '/dev/null', 'new-session', '-d', ...size, ...variables, 'env PS1="$ " sh')
    await screen.type(command)
    return screen
  }

  async tmux(...args: readonly string[]): Promise<string> {
    return (await run('tmux', ['-L', this.#server, ...args])).stdout
  }

  /** Names of keys as tmux has them: `Enter`, `Escape`, `C-d`, or the character. */
  async keys(...keys: readonly string[]): Promise<void> {
    for (const key of keys) {
      await this.tmux('send-keys', key)
      // An escape and the key after it, read together, are another key.
      if (key === 'Escape') await delay(POLL_MS)
    }
  }

  /** Process id of what the shell runs. */
  async program(): Promise<number> {
    const shell = (await this.tmux('list-panes', '-F', '#{pane_pid}')).trim()
    return Number((await run('ps', ['--ppid', shell, '-o', 'pid='])).stdout)
  }

  /** A line for the shell. */
  async type(line: string): Promise<void> {
    await this.tmux('send-keys', '-l', line)
    await this.tmux('send-keys', 'Enter')
  }

  /** What the program has set. */
  async modes(): Promise<{ readonly alternate: boolean; readonly cursor: boolean }> {
    const [alternate, cursor] = (await this.tmux('display-message', '-p', '#{alternate_on} #{cursor_flag}')).split(' ')
    return { alternate: alternate === '1', cursor: Number(cursor) === 1 }
  }

  /** As people paste; `marked`: by a terminal that marks pastes where a program wants that. */
  async paste(text: string, { marked = true } = {}): Promise<void> {
    const loaded = run('tmux', ['-L', this.#server, 'load-buffer', '-'])
    loaded.child.stdin!.end(text)
    await loaded
    await this.tmux('paste-buffer', ...(marked ? ['-p'] : []))
  }

  async resize({ columns, rows }: Size): Promise<void> {
    await this.tmux('resize-window', '-x', String(columns), '-y', String(rows))
  }

  async text(): Promise<string> {
    return await this.tmux('capture-pane', '-p')
  }

  /** With colour codes. */
  async coloured(): Promise<string> {
    return await this.tmux('capture-pane', '-p', '-e')
  }

  /**
   * The screen once it is as wanted. tmux may be in the middle of a frame, so lines below those that `wanted` reads may
   * still be old.
   * @throws Error with the screen when the deadline passes
   */
  async until(what: string, wanted: (text: string) => boolean, withinMs = WITHIN_MS): Promise<string> {
    let text = ''
    return await until(what, { withinMs, everyMs: POLL_MS, describe: () => text }, async () => {
      text = await this.text()
      return wanted(text) && text
    })
  }

  async shows(wanted: RegExp, withinMs?: number): Promise<string> {
    return await this.until(`${wanted}`, text => wanted.test(text), withinMs)
  }

  /** @throws Error when a program goes on without its terminal */
  async close(): Promise<void> {
    const shown = await this.tmux('display-message', '-p', '#{socket_path} #{pane_pid}').catch(() => '')
    if (shown === '') return
    const [socket, shell] = shown.trim().split(' ') as [string, string]
    const { stdout } = await run('ps', ['--pid', shell, '--ppid', shell, '-o', 'pid='])
    const programs = stdout.trim().split(/\s+/).map(Number)
    await this.tmux('kill-server').catch(() => {})
    // tmux leaves it behind.
    rmSync(socket, { force: true })
    const left = (): number[] => programs.filter(pid => identityOf(pid) !== undefined)
    await until('all programs to end with their terminal', { withinMs: 30_000, describe: () => `${left()}` }, () => {
      return left().length === 0
    })
  }
}
