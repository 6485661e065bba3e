// Starts an experiment from a file that the user chose in the page.

import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { privilegedPlaces } from '../../chaos/experiment/privileges.ts'
import { parseResources } from '../../chaos/experiment/resources.ts'
import { writtenTraits } from '../../chaos/faults/table.ts'
import { readExperiment } from '../../sdk/documents.ts'
import type { ExperimentControl } from '../../sdk/driver.ts'
import { UsageError } from '../../sdk/errors.ts'
import { temporaryFolder } from '../../sdk/leftovers.ts'

/**
 * Starts the experiment in `text`, and returns a sentence that confirms the start. `name` is used only in messages.
 * @throws InputError, UsageError, or whatever `control.start` throws
 */
export async function startUploaded(
  control: ExperimentControl,
  testnet: string,
  { name, text }: { readonly name: string; readonly text: string },
): Promise<string> {
  const { spec } = readExperiment(name, parseResources(text, name)).value
  // The token must not be enough to run a program as the user.
  if (spec.faults.some(fault => writtenTraits(fault).process === 'replace'))
    throw new UsageError(
      `${name} has a fault with another build, and the page does not start other programs`,
      'use `trellis chaos run`',
    )
  if (privilegedPlaces(spec, []).length > 0)
    throw new UsageError(`${name} has commands or checks, which the page does not start`, 'use `trellis chaos run`')
  if (spec.variations !== undefined)
    throw new UsageError(`${name} has \`variations\`, and the page cannot compare runs`, 'use `trellis chaos run`')
  using folder = temporaryFolder('page')
  const file = join(folder.path, 'uploaded.yaml')
  await writeFile(file, text)
  return await control.start(testnet, file)
}
