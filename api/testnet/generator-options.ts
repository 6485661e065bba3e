// `spec.load.generator`: what a Testnet says about the transactions that the fault `transactions` generates.
import { z } from 'zod'
import type { RuleViolation } from '../parsing/errors.ts'
import type { GeneratorOptions } from '../workload/generator.ts'
import { draftValue, MAX_TYPE_CHARS } from '../workload/generator-calls.ts'

const MAX_PATTERNS = 256
const MAX_VALUES = 256
const MAX_CONTRACTS = 16
const MAX_ABI_ENTRIES = 1_024
/** Four times the limit on a creation's code (EIP-3860) in hex digits, because some chains raise it. */
const MAX_BYTECODE_CHARS = 4 * 2 * 49_152

const patterns = z.array(z.string().min(1).max(MAX_TYPE_CHARS)).max(MAX_PATTERNS)

const contractSchema = z.strictObject({
  name: z
    .string()
    .max(63)
    .regex(/^[A-Za-z]\w*$/, 'expected letters, digits and underscores')
    .meta({ examples: ['Vault'] })
    .describe('The name of the contract. The types of its functions begin with it.'),
  file: z
    .string()
    .max(512)
    .meta({ examples: ['./out/Vault.sol/Vault.json'] })
    .optional()
    .describe(
      'A JSON file with the `abi` and `bytecode`, as Foundry and Hardhat write it, or with only an ABI. The path is relative to this file. Trellis puts the content in the place of this field when it reads the Testnet.',
    ),
  abi: z
    .array(z.record(z.string(), draftValue))
    .max(MAX_ABI_ENTRIES)
    .optional()
    .describe('The ABI of the contract. Default: that in `file`.'),
  bytecode: z
    .string()
    .max(MAX_BYTECODE_CHARS)
    .regex(/^0x([0-9a-fA-F]{2})+$/, 'expected 0x and hex digits, with all libraries linked')
    .optional()
    .describe('The creation code. Trellis deploys it unless the contract has an `address`. Default: that in `file`.'),
  address: z
    .string()
    .max(42)
    .regex(/^0x[0-9a-fA-F]{40}$/, 'expected 0x and 40 hex digits, in quotes')
    .optional()
    .describe('The address of a contract that is already deployed.'),
})

export const generatorSettingsSchema = z.strictObject({
  include: patterns
    .optional()
    .describe(
      'Types of transactions that are generated although they are left out by default. A name may contain `*`, and may leave out what comes before a dot.',
    ),
  exclude: patterns.optional().describe('Types that are never generated, written in the same way.'),
  values: z
    .record(z.string().max(MAX_TYPE_CHARS), z.array(draftValue.describe('A value.')).min(1).max(MAX_VALUES))
    .optional()
    .describe('The values to choose from, by `TYPE.field` or `field`.'),
  governance: z
    .boolean()
    .optional()
    .describe(
      'Whether messages that only governance may send go through proposals. A sound chain may halt on absurd parameters. Default: `false`.',
    ),
  contracts: z.array(contractSchema).max(MAX_CONTRACTS).optional().describe('Your own contracts on an EVM chain.'),
})
export type GeneratorSettings = z.infer<typeof generatorSettingsSchema>

export const CONTRACTS_PATH = ['spec', 'load', 'generator', 'contracts'] as const

/**
 * Checks that each contract has a name of its own, an ABI, and either bytecode or an address. Its `file` must already
 * have been read.
 */
export function checkGeneratorSettings({ contracts = [] }: GeneratorSettings = {}): RuleViolation[] {
  return contracts.flatMap(({ name, file, abi, bytecode, address }, index): RuleViolation | [] => {
    const path = [...CONTRACTS_PATH, index]
    if (file !== undefined)
      return {
        path: [...path, 'file'],
        message: 'names a file that cannot be read from here',
        fix: 'use `trellis up FILE`, or give kubectl, Helm or Argo CD what `trellis plan FILE --resolved` prints',
      }
    if (contracts.findIndex(other => other.name === name) < index)
      return { path: [...path, 'name'], message: 'is the name of another contract', fix: 'give each its own name' }
    if (!abi) return { path, message: 'has no ABI', fix: 'name the file that the compiler has written in `file`' }
    if (bytecode === undefined && address === undefined)
      return {
        path,
        message: 'has an ABI but no bytecode, so it cannot be deployed',
        fix: 'name a `file` that also has the bytecode, as Foundry and Hardhat write it, or add `bytecode` or the `address` of the deployed contract',
      }
    return []
  })
}

/** Returns the settings, which have passed their check, as a generator gets them. */
export function generatorOptionsOf({ contracts, ...rest }: GeneratorSettings = {}): GeneratorOptions {
  return {
    ...rest,
    ...(contracts && { contracts: contracts.map(({ file: _, abi = [], ...own }) => ({ ...own, abi })) }),
  }
}
