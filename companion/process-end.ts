const MAX_WORDS_CHARS = 300

/** How a process ended, and the last line that it wrote; of a Go program that panics, the line above its stack. */
export function endText(code: number | null, signal: NodeJS.Signals | null, written: string): string {
  const how = signal ? `was ended by ${signal}` : `ended with exit code ${code}`
  const words = (/^panic: .*/m.exec(written)?.[0] ?? written.trim().split('\n').at(-1))?.trim()
  return `${how}${words ? `: ${words.slice(0, MAX_WORDS_CHARS)}` : ''}`
}
