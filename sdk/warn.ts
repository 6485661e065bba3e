import type { StepListener } from './driver.ts'

export interface WarningListener extends StepListener {
  /** Takes a warning, which is otherwise printed as a line. */
  warn?(text: string): void
}

/** Tells the user something that the library must not keep to itself either, such as that old evidence was deleted. */
export function warn(progress: WarningListener, text: string | undefined): void {
  if (text === undefined) return
  if (progress.warn) progress.warn(text)
  else progress.line(text)
}
