// Reads the compiled smart contracts that `spec.load.generator.contracts` names, and puts their ABI and code into the
// Testnet. A cluster then gets them too, although it cannot read this machine's files.
import { resolve } from 'node:path'
import { z } from 'zod'
import type { RuleViolation } from '../api/parsing/errors.ts'
import { valueAt } from '../api/parsing/explain.ts'
import type { Resolution } from '../api/parsing/parse.ts'
import { CONTRACTS_PATH } from '../api/testnet/generator-options.ts'
import { tryParseJson } from '../foundation/json/json.ts'
import { UsageError } from './errors.ts'
import { readInput } from './input-file.ts'
import { shownPath } from './shown-path.ts'

const abi = z.array(z.unknown())
/** Foundry writes the code as `bytecode.object`, and Hardhat as `bytecode`. */
const artifactSchema = z.union([
  abi.transform(entries => ({ abi: entries, bytecode: undefined })),
  z.object({
    abi,
    bytecode: z.union([z.string(), z.object({ object: z.string() }).transform(({ object }) => object)]).optional(),
  }),
])
const namingFile = z.looseObject({ file: z.string(), address: z.unknown().optional() })

/** Returns the Testnet in which each contract has the content of its `file` in place of that field. */
export function withContractFiles(resolution: Resolution, folder: string): Resolution {
  const written = valueAt(resolution.plain, [...CONTRACTS_PATH])
  if (!Array.isArray(written)) return resolution
  const violations: RuleViolation[] = [...resolution.violations]
  const contracts = written.map((contract: unknown, index) => {
    const { data } = namingFile.safeParse(contract)
    if (!data) return contract
    const { file, ...otherFields } = data
    try {
      const { abi, bytecode = '' } = readArtifact(resolve(folder, file))
      // An interface has the code `0x`.
      const digits = bytecode.replace(/^0x/, '')
      return {
        abi,
        ...(digits !== '' && otherFields.address === undefined && { bytecode: `0x${digits}` }),
        ...otherFields,
      }
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      const fix = 'name the JSON file that the compiler has written, relative to this file'
      violations.push({ path: [...CONTRACTS_PATH, index, 'file'], message: error.message, fix })
      return contract
    }
  })
  const plain = structuredClone(resolution.plain)
  Object.assign(valueAt(plain, CONTRACTS_PATH.slice(0, -1)) as object, { contracts })
  return { ...resolution, plain, violations }
}

/** Reads the ABI and the code from the output of a compiler. @throws UsageError if it has no ABI */
function readArtifact(path: string) {
  const { data } = artifactSchema.safeParse(tryParseJson(readInput(path)))
  if (!data) throw new UsageError(`${shownPath(path)} has no ABI`, 'compile the contract')
  return data
}
