// Objects of our own kinds as the API server returns them. An older definition may have accepted the spec, and another
// version of the operator or a person may have written the status, so neither is trusted. Pure.
import type { z } from 'zod'
import { formatPath } from '../api/parsing/errors.ts'
import { API_VERSION } from '../api/parsing/metadata.ts'
import { checkPlain, type Kind } from '../api/parsing/parse.ts'
import type { KubeObject } from './runtime/resource.ts'

/** At most this many problems of one object are listed. */
const MAX_PROBLEMS = 8

/** An object whose spec has not been checked. */
export interface StoredObject<Status> extends KubeObject {
  readonly spec?: unknown
  readonly status?: Status
}

export type CheckedObject<Valid> =
  | { readonly valid: Valid; readonly problems?: undefined }
  | { readonly valid?: undefined; readonly problems: readonly string[] }

/** Checks the spec by the same rules as that of a file. */
export function checkStoredObject<Stored extends StoredObject<unknown>, Spec>(
  kind: Kind<{ readonly spec: Spec }>,
  stored: Stored,
): CheckedObject<Stored & { readonly spec: Spec }> {
  const { metadata, spec } = stored
  const checked = checkPlain(kind, {
    apiVersion: API_VERSION,
    kind: kind.kind,
    metadata: { name: metadata.name },
    spec,
  })
  return 'violations' in checked
    ? { problems: problemLines(checked.violations) }
    : { valid: { ...stored, spec: checked.value.spec } }
}

/** Returns one line for each problem, which says where it is, what is wrong, and how to fix it. */
export function problemLines(
  faults: readonly { readonly path: readonly (string | number)[]; readonly message: string; readonly fix: string }[],
): string[] {
  const lines = faults.map(({ path, message, fix }) => `${formatPath([...path])} ${message}: ${fix}`)
  const rest = lines.length - MAX_PROBLEMS
  return rest > 0 ? [...lines.slice(0, MAX_PROBLEMS), `and ${rest} more`] : lines
}

/**
 * Returns the object with only the readable fields of its status. An unknown or invalid field does not affect the
 * others.
 */
export function withReadableStatus<T extends { readonly status?: unknown }>(object: T, schema: z.ZodObject): T {
  const { status, ...rest } = object
  if (typeof status !== 'object' || status === null) return rest as T
  const fields = Object.entries(schema.shape).flatMap(([field, each]) => {
    const { data } = (each as z.ZodType).safeParse((status as Record<string, unknown>)[field])
    return data === undefined ? [] : [[field, data]]
  })
  return { ...rest, status: Object.fromEntries(fields) } as T
}
