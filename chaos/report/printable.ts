// biome-ignore lint/suspicious/noControlCharactersInRegex: the pattern has to name them
const CONTROL_CHARACTERS = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f]/g

/**
 * Removes the control characters that HTML cannot contain. Nodes write them into their logs. Tabs and line breaks stay.
 */
export const printableInHtml = (text: string): string => text.replace(CONTROL_CHARACTERS, '')
