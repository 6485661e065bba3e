// Keeps the state of a `KernelLinks` across restarts: the link rules, their ends by the monotonic clock, and their
// numbers in the kernel. A reboot of the machine makes the file invalid, because the kernel's rules are gone too.

import { readFile, rename, writeFile } from 'node:fs/promises'
import { z } from 'zod'
import { linkRowSchema } from '../../api/configs/node-config.ts'
import { StoredFormat } from '../../foundation/stored-format.ts'
import { type LeasesState, noLeases } from './experiment-rows.ts'
import { isRecord } from './json.ts'
import { type Numbering, noNumbers } from './plan.ts'

export interface KernelLinksState {
  readonly leases: LeasesState
  readonly numbering: Numbering
}
const noState: KernelLinksState = { leases: noLeases, numbering: noNumbers }

const stateFormat = new StoredFormat({ name: 'net agent state' })

const numbers = z.array(z.tuple([z.string(), z.int().positive()])).transform(entries => new Map(entries))
const held = z.strictObject({
  until: z.number(),
  untilWall: z.number(),
  rows: z.array(z.strictObject({ row: linkRowSchema, endsAt: z.number(), startsAt: z.number().optional() })),
})
const fileSchema = z.strictObject({
  boot: z.string(),
  leases: z.strictObject({
    held: z.array(z.tuple([z.string(), held])),
    ended: z.array(z.tuple([z.string(), z.number()])),
  }),
  numbering: z.strictObject({ parts: numbers, shapes: numbers }),
})

/** Identifies the current boot of the machine. */
const bootId = async (): Promise<string> => (await readFile('/proc/sys/kernel/random/boot_id', 'utf8')).trim()

/**
 * Returns the state that was saved since the machine started, or an empty state if there is no valid file.
 * @throws NewerFormatError, or the error of reading the file.
 */
export async function loadState(path: string): Promise<KernelLinksState> {
  try {
    const file = fileSchema.safeParse(stateFormat.open(JSON.parse(await readFile(path, 'utf8')), path))
    if (!file.success || file.data.boot !== (await bootId())) return noState
    return { leases: file.data.leases as LeasesState, numbering: file.data.numbering }
  } catch (error) {
    const missing = isRecord(error) && error.code === 'ENOENT'
    if (missing || error instanceof SyntaxError) return noState
    throw error
  }
}

/** Replaces the file atomically. */
export async function saveState(path: string, { leases, numbering }: KernelLinksState): Promise<void> {
  const { parts, shapes } = numbering
  const content = JSON.stringify(
    stateFormat.stamp({
      boot: await bootId(),
      leases,
      numbering: { parts: [...parts], shapes: [...shapes] },
    }),
  )
  await writeFile(`${path}.new`, content, { mode: 0o600 })
  await rename(`${path}.new`, path)
}
