import type { StepListener } from './driver.ts'

/** Tells the user something that the library must not keep to itself either, such as that old evidence was deleted. */
export function warn(progress: StepListener, text: string | undefined): void {
  if (text === undefined) return
  if (progress.warn) progress.warn(text)
  else progress.line(text)
}
