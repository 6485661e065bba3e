// In the place of node:fs/promises: files in memory, of which nodes use only names and small texts.
import { dirname, sep } from 'node:path'
import { runMap } from '../run-map.ts'

const files = runMap<string, string>()

function existing(path: string): string {
  const text = files.get(path)
  if (text === undefined) throw Object.assign(new Error(`ENOENT: no such file, '${path}'`), { code: 'ENOENT' })
  return text
}

export const access = async (path: string): Promise<void> => void existing(path)
export const readFile = async (path: string): Promise<string> => existing(path)
export const stat = async (path: string): Promise<{ size: number }> => ({ size: existing(path).length })
export const writeFile = async (path: string, text: string): Promise<void> => void files.set(path, text)
export const readdir = async (path: string): Promise<string[]> =>
  [...files.keys()].filter(file => dirname(file) === path).map(file => file.slice(path.length + sep.length))
export async function rm(path: string): Promise<void> {
  for (const file of [...files.keys()]) if (file === path || file.startsWith(path + sep)) files.delete(file)
}
export const mkdir = async (): Promise<void> => {}
export const rename = async (from: string, to: string): Promise<void> => {
  files.set(to, existing(from))
  files.delete(from)
}
export const open = async (): Promise<never> => {
  throw new Error('open() is not simulated')
}
