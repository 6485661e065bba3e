// One session of the dashboard on the terminal, from its start or `fg` to its end or Ctrl-Z. However it ends, the shell's
// screen, cursor and echo are restored.

import { type Instance, render } from 'ink'
import type { ReactNode } from 'react'
import { pause } from '../foundation/async/pause.ts'
import { type Interrupts, listenForInterrupts } from '../sdk/interrupts.ts'
import { Keyboard } from './input/keyboard.ts'
import type { Input } from './input/parser.ts'

/** `redraw`: something else used the terminal, and it must be set up again. */
export type SessionEnd = 'quit' | 'suspend' | 'redraw'

export class ScreenSession {
  /** Rejects with an unexpected error. */
  readonly ended: Promise<SessionEnd>
  readonly #keyboard: Keyboard
  readonly #interrupts: Interrupts
  readonly #app: Instance
  #ending: SessionEnd | undefined
  #error: Error | undefined

  constructor(content: ReactNode, maxFps: number, onInput: (input: Input) => void) {
    const { stdin, stdout } = process
    const quit = (): void => this.end('quit')
    // Must be first: in the background this stops the process, before it draws over the shell and while signals still end it.
    this.#keyboard = new Keyboard({ from: stdin, to: stdout, onInput, onEnd: () => setImmediate(quit) })
    this.#interrupts = listenForInterrupts(quit)
    process.on('SIGTSTP', this.#suspend).on('SIGCONT', this.#redraw).on('uncaughtException', this.#break)
    // The window may have changed its size while this process was stopped.
    process.emit('SIGWINCH', 'SIGWINCH')
    // The cursor may not be at the start of a line, which would make the first frame too wide.
    stdout.write('\r')
    // patchConsole: output of a library would break the frame.
    const options = { alternateScreen: true, interactive: true, incrementalRendering: true, patchConsole: true }
    this.#app = render(content, { ...options, maxFps, exitOnCtrlC: false })
    this.ended = this.#whenEnded()
  }

  /** To quit is stronger: a terminal that is closed also lets a stopped process continue. */
  end(ending: SessionEnd): void {
    if (ending === 'quit') this.#ending = ending
    this.#ending ??= ending
    this.#keyboard.close()
    this.#app.unmount()
  }

  readonly #suspend = (): void => this.end('suspend')
  readonly #redraw = (): void => this.end('redraw')
  /** Leaves the alternate screen first, so that the error's message stays visible. */
  readonly #break = (error: Error): void => {
    this.#error ??= error
    this.end('quit')
  }

  async #whenEnded(): Promise<SessionEnd> {
    try {
      await this.#app.waitUntilExit()
    } finally {
      this.#keyboard.close()
      this.#interrupts.release()
      process.off('SIGTSTP', this.#suspend).off('SIGCONT', this.#redraw).off('uncaughtException', this.#break)
    }
    if (this.#error) throw this.#error
    return this.#ending ?? 'quit'
  }
}

/** The kernel stops a process at once, unless no shell could continue it; then the dashboard returns after this time. */
const SETTLE_MS = 50

/** Stops the shell's whole job, as Ctrl-Z does without raw mode. Resolves when it continues. */
export async function stopJob(): Promise<void> {
  process.kill(0, 'SIGTSTP')
  await pause(SETTLE_MS)
}
