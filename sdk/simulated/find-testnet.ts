// Finds the Testnet that a simulated experiment names. That testnet need not be running.
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { valueAt } from '../../api/parsing/explain.ts'
import { objectsOf } from '../../api/parsing/parse.ts'
import type { Testnet } from '../../api/testnet/testnet.ts'
import { rootOfStateFolders } from '../../local/state/state-folder.ts'
import { findTestnet } from '../../local/state/testnets.ts'
import { readTestnet } from '../documents.ts'
import { UsageError } from '../errors.ts'

/**
 * Returns the testnet of this machine, or the one in a file beside the experiment's file or one folder up.
 * @throws UsageError
 */
export function findSimulatedTestnet(name: string, file: string, env: NodeJS.ProcessEnv): Testnet {
  const local = findTestnet(rootOfStateFolders(env), name)?.record?.testnet as Testnet | undefined
  if (local) return local
  for (const folder of [dirname(file), join(dirname(file), '..')]) {
    const found = globSync('*.{yaml,yml}', { cwd: folder })
      .sort()
      .find(other => declares(join(folder, other), name))
    if (found) return readTestnet(join(folder, found), undefined)
  }
  throw new UsageError(
    `there is no testnet ${name} on this machine, nor in a file beside ${file} or one folder up`,
    'name its file with --on',
  )
}

/** Tells whether the file declares the named Testnet. An unreadable file gives false, because it may be unrelated. */
function declares(file: string, name: string): boolean {
  try {
    const text = readFileSync(file, 'utf8')
    const isNamed = ({ data }: { data: unknown }): boolean =>
      valueAt(data, ['kind']) === 'Testnet' && valueAt(data, ['metadata', 'name']) === name
    return text.includes(name) && objectsOf(text, file).some(isNamed)
  } catch {
    return false
  }
}
