// Reads the *outputs* of a service: the values that its `prepare` commands have written for other programs, such as the
// address of a contract.

import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import type { ChainParameters } from '../../../api/access.ts'
import { MAX_PARAMETER_CHARS, MAX_PARAMETERS } from '../../../api/observing/read-node.ts'
import { OUTPUTS_FILE } from '../../../api/testnet/service.ts'
import { parseExactJson, withLargeAsText } from '../../../foundation/json/exact-json.ts'
import { tryParseJson } from '../../../foundation/json/json.ts'

const MAX_BYTES = 65_536

const text = z.string().max(MAX_PARAMETER_CHARS)
const outputsSchema = z
  .record(text, z.union([text, z.number().transform(String)]))
  .refine(all => Object.keys(all).length <= MAX_PARAMETERS)

/**
 * Returns the outputs in a service's folder as fields of its status, or the problem with them. Without the file there
 * are none.
 */
export function readOutputs(folder: string): { parameters?: ChainParameters; problem?: string } {
  const file = join(folder, OUTPUTS_FILE)
  const size = statSync(file, { throwIfNoEntry: false })?.size
  if (size === undefined) return {}
  const parameters =
    size <= MAX_BYTES &&
    outputsSchema.safeParse(withLargeAsText(tryParseJson(readFileSync(file, 'utf8'), parseExactJson))).data
  const problem = `${OUTPUTS_FILE} must be a JSON object with at most ${MAX_PARAMETERS} numbers or texts of up to ${MAX_PARAMETER_CHARS} characters`
  return parameters ? { parameters } : { problem }
}
