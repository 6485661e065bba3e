// The lines of JSON between a sidecar and the keeper in the container of a process. Each connection is for one program, which ends
// when the connection does. Bytes are in base64, and `null` is the end of their stream.
import type { ChildOptions } from '../../node-child.ts'

export type ToKeeper =
  /** A variable with `null` is removed from the keeper's own environment. */
  | ({ readonly command: readonly string[]; readonly env: Record<string, string | null> } & Omit<ChildOptions, 'env'>)
  | { readonly signal: NodeJS.Signals }
  | { readonly input: string | null }

export type FromKeeper =
  | { readonly pid: number }
  | { readonly errno: number }
  | { readonly stream: 'stdout' | 'stderr'; readonly output: string | null }
  /** As wait(2) gives it. */
  | { readonly status: number }
