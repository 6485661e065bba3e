// A row of cells is what the model hands to the views for each line of a table or of a scrolling text.
import type { Style } from '../../foundation/text/theme.ts'

export interface TextCell {
  readonly text: string
  readonly tone?: Style | undefined
  /** The cell is this many columns wide. Cells without a width come last, and share the rest of the line. */
  readonly width?: number | undefined
  readonly isRightAligned?: boolean | undefined
}

export type CellRow = readonly TextCell[]
