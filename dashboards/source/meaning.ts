// Texts for values, so that no panel depends on colour alone.
import type { Color, Meaning } from './panel.ts'

export const exactly = (value: number, text: string, color: Color): Meaning => ({ from: value, to: value, text, color })
/** Both bounds included. */
export const within = (from: number, to: number, text: string, color: Color): Meaning => ({ from, to, text, color })
export const atLeast = (from: number, text: string, color: Color): Meaning => ({ from, to: null, text, color })

/** For `trellis_testnet_node_branch`. */
export const headGroup: readonly Meaning[] = [
  exactly(0, 'no answer', 'gray'),
  exactly(1, 'largest group', 'green'),
  exactly(2, 'second group', 'orange'),
  exactly(3, 'third group', 'purple'),
  atLeast(4, 'smaller group', 'red'),
]

/** For `trellis_testnet_head_groups`. */
export const headGroupMeanings: readonly Meaning[] = [
  exactly(0, 'no node answers', 'gray'),
  exactly(1, 'one chain', 'green'),
  atLeast(2, 'split', 'red'),
]
