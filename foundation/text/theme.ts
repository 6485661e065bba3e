// Colours and glyphs. Every colour comes with a glyph or a word, and good and bad are blue and orange, not green and
// red, so that nothing depends on colour vision.
import { ownCode } from './own-codes.ts'

export type Style = 'good' | 'bad' | 'warn' | 'dim' | 'strong' | 'accent' | 'chosen'

const codes: Readonly<Record<Style, string>> = {
  good: '34',
  bad: '38;5;208',
  warn: '33',
  dim: '2',
  strong: '1',
  accent: '36',
  chosen: '7',
}

export const glyphs = { good: '●', bad: '✗', warn: '▲', idle: '○', paused: '‖' } as const

/** Returns the text in a style, for a terminal. */
export type Paint = (tone: Style, text: string) => string

export const plain: Paint = (_tone, text) => text
export const coloured: Paint = (tone, text) => ownCode(`${codes[tone]}m`) + text + ownCode('0m')

/**
 * Returns `coloured` on a terminal or if FORCE_COLOR is set, and otherwise `plain`. NO_COLOR (no-color.org) and
 * TERM=dumb always turn colours off.
 */
export function choosePaint(env: NodeJS.ProcessEnv, isTty: boolean): Paint {
  if (env.NO_COLOR || env.TERM === 'dumb') return plain
  return isTty || (env.FORCE_COLOR && env.FORCE_COLOR !== '0') ? coloured : plain
}
