// Replaces node:fs/promises with the files of sim/disk.ts. Nodes use only their names and small texts.
import { dirname, sep } from 'node:path'
import { files, type SimulatedFile, TextFile } from '../disk.ts'
import { diskCall } from '../simulated-host.ts'

function existing(path: string): SimulatedFile {
  const file = files.get(path)
  if (file === undefined) throw Object.assign(new Error(`ENOENT: no such file, '${path}'`), { code: 'ENOENT' })
  return file
}

export const access = async (path: string): Promise<void> => void existing(path)
export const stat = async (path: string): Promise<{ size: number }> => ({ size: existing(path).size })
export async function readFile(path: string): Promise<string> {
  const file = existing(path)
  // Nodes only want to know whether a log can be read.
  return file instanceof TextFile ? file.text : ''
}
export async function writeFile(path: string, text: string, { flush = false } = {}): Promise<void> {
  const file = new TextFile('', false)
  files.set(path, file)
  if (text !== '') await diskCall('write', path)
  file.text = text
  if (!flush) return
  await diskCall('fsync', path)
  file.isSynced = true
}
export const readdir = async (path: string): Promise<string[]> =>
  [...files.keys()].filter(file => dirname(file) === path).map(file => file.slice(path.length + sep.length))
export async function rm(path: string): Promise<void> {
  for (const file of [...files.keys()]) if (file === path || file.startsWith(path + sep)) files.delete(file)
}
export const link = async (): Promise<void> => {}
export const mkdir = async (): Promise<void> => {}
export const rename = async (from: string, to: string): Promise<void> => {
  files.set(to, existing(from))
  files.delete(from)
}
/** Nodes open only directories, to sync them. A simulated power loss keeps all names. */
export const open = async () => ({ sync: async () => {}, close: async () => {} })
