// A session is the time in which the dashboard has the terminal: from its start or `fg` until its end or Ctrl-Z.
// Ink switches to the alternate screen and back. This file ends the session on signals, on errors and when the terminal
// closes, so that the shell always gets its screen, cursor and echo back.

import { type Instance, render } from 'ink'
import type { ReactNode } from 'react'
import { pause } from '../foundation/async/pause.ts'
import { type Interrupts, listenForInterrupts } from '../sdk/interrupts.ts'

/** `redraw` means that another program may have used the terminal, so a new session must set it up again. */
export type SessionEnd = 'quit' | 'suspend' | 'redraw'

export class ScreenSession {
  /** This resolves once the terminal is restored. It rejects after an unexpected error. */
  readonly ended: Promise<SessionEnd>
  readonly #interrupts: Interrupts
  readonly #app: Instance
  #ending: SessionEnd | undefined
  #error: Error | undefined

  constructor(content: ReactNode) {
    const { stdin, stdout } = process
    stdin.on('end', this.#onTerminalClosed).on('error', this.#onTerminalClosed)
    // A stream that has already ended does not emit the event again.
    if (stdin.readableEnded || stdin.destroyed) this.#onTerminalClosed()
    // Ink would set raw mode only after its first frame. In the background of a shell this call stops the process,
    // and that must happen before it draws over the shell, and while signals can still end it.
    stdin.setRawMode(true)
    this.#interrupts = listenForInterrupts(() => this.end('quit'))
    process.on('SIGTSTP', this.#suspend).on('SIGCONT', this.#redraw).on('uncaughtException', this.#fail)
    // The window may have changed its size while this process was stopped.
    process.emit('SIGWINCH', 'SIGWINCH')
    // The cursor may not be at the start of a line, which would make the first frame too wide.
    stdout.write('\r')
    this.#app = render(content, {
      alternateScreen: true,
      interactive: true,
      incrementalRendering: true,
      // Without this, a library that prints to the console would break the frame.
      patchConsole: true,
      // Ctrl-C goes through our own input code, so that a paste which contains it does not quit.
      exitOnCtrlC: false,
    })
    this.ended = this.#waitForEnd()
  }

  /** Ends the session. `quit` overrides an earlier ending, because a terminal that closes also sends SIGCONT. */
  end(ending: SessionEnd): void {
    if (ending === 'quit') this.#ending = ending
    this.#ending ??= ending
    this.#app.unmount()
  }

  readonly #onTerminalClosed = (): void => void setImmediate(() => this.end('quit'))
  readonly #suspend = (): void => this.end('suspend')
  readonly #redraw = (): void => this.end('redraw')
  /** The error is thrown only after Ink has left the alternate screen, so that its message stays visible. */
  readonly #fail = (error: Error): void => {
    this.#error ??= error
    this.end('quit')
  }

  async #waitForEnd(): Promise<SessionEnd> {
    try {
      await this.#app.waitUntilExit()
    } finally {
      const { stdin } = process
      // Ink does this too, but only if its input hooks were mounted.
      stdin.setRawMode(false)
      stdin.off('end', this.#onTerminalClosed).off('error', this.#onTerminalClosed)
      this.#interrupts.release()
      process.off('SIGTSTP', this.#suspend).off('SIGCONT', this.#redraw).off('uncaughtException', this.#fail)
    }
    if (this.#error) throw this.#error
    return this.#ending ?? 'quit'
  }
}

/** The kernel ignores SIGTSTP if no shell could continue the process. The dashboard then returns after this time. */
const SETTLE_MS = 50

/** Stops the shell's whole job, as Ctrl-Z does without raw mode. Resolves when the job continues. */
export async function stopJob(): Promise<void> {
  process.kill(0, 'SIGTSTP')
  await pause(SETTLE_MS)
}
