/** Cuts the text to at most `maxChars` UTF-16 units; a longer text ends in an ellipsis. */
export const truncated = (text: string, maxChars: number): string =>
  text.length > maxChars ? `${text.slice(0, maxChars - 1)}…` : text
