/** Cuts the text to at most `maxChars` UTF-16 units; a longer text ends in an ellipsis. */
export const truncated = (text: string, maxChars: number): string =>
  text.length > maxChars ? `${text.slice(0, maxChars - 1)}…` : text

/** Cuts the middle out of a long text. An error often quotes its input, and gives the reason after it. */
export function abridged(text: string, maxChars: number): string {
  if (text.length <= maxChars) return text
  const start = Math.floor((maxChars - 1) / 2)
  return `${text.slice(0, start)}…${text.slice(start + 1 - maxChars)}`.toWellFormed()
}
