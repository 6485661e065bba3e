// Asks the questions of `init` at a terminal.
import { createInterface } from 'node:readline/promises'
import type { Readable, Writable } from 'node:stream'
import { printable } from '../../foundation/text/printable.ts'
import type { Asker, InitQuestion } from '../../sdk/init/questions.ts'

/**
 * Returns a function that asks the user at the terminal. An empty line accepts the guess, and so does the end of the
 * input.
 */
export const askerAt =
  (input: Readable, output: Writable, signal: AbortSignal): Asker =>
  async question => {
    // The terminal edits the line itself, and so still turns Ctrl-C into a signal.
    const reader = createInterface({ input, terminal: false, signal })
    const prompt = `[${question.guess || 'none'}] `
    output.write(printable(`\n${questionText(question)}\n${prompt}`))
    try {
      for await (const line of input.readable ? reader : []) {
        const answer = line.trim()
        const problem = answer && problemWith(question, answer)
        if (!problem) return answer || undefined
        output.write(printable(`Please ${problem}.\n${prompt}`))
      }
      signal.throwIfAborted()
      return undefined
    } finally {
      reader.close()
    }
  }

function questionText({ text, choices = {} }: InitQuestion): string {
  const width = Math.max(0, ...Object.keys(choices).map(choice => choice.length))
  return [text, ...Object.entries(choices).map(([choice, meaning]) => `  ${choice.padEnd(width)}  ${meaning}`)].join(
    '\n',
  )
}

/** Returns what the user must correct in the answer, or undefined if the answer is valid. */
function problemWith({ choices, problemWith }: InitQuestion, answer: string): string | undefined {
  if (!choices) return problemWith?.(answer)
  return Object.hasOwn(choices, answer) ? undefined : `write one of ${Object.keys(choices).join(', ')}`
}
