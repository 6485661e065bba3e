// The files of all hosts, and what a power loss or damage does to them. Creating, renaming and removing a file count
// as synced.
import { matchesGlob, relative, sep } from 'node:path'
import { damagedOffset, type FileLoss, type LostData, MAX_NAMED_FILES } from '../api/control/host-faults.ts'
import { runMap } from './run-map.ts'

type Damage = Extract<FileLoss, { readonly kind: 'damage' }>

export interface SimulatedFile {
  readonly size: number
  /** Returns the number of bytes that are lost. */
  loseUnsynced(): number
  damage(how: Damage['how'], offset: number): void
}

/** The files, by path. */
export const files = runMap<string, SimulatedFile>()

/** Returns how many of its unsynced bytes a file keeps: in half of the cases none, and else any number. */
export const survivingBytes = (unsynced: number): number => Math.floor(Math.max(0, 2 * Math.random() - 1) * unsynced)

/** A small file that is written as a whole. */
export class TextFile implements SimulatedFile {
  text: string
  isSynced: boolean

  constructor(text: string, isSynced: boolean) {
    this.text = text
    this.isSynced = isSynced
  }

  get size(): number {
    return this.text.length
  }

  /** Loses all of an unsynced text or nothing, because it fits into a sector and cannot be torn. */
  loseUnsynced(): number {
    const lost = this.isSynced || survivingBytes(this.size) > 0 ? 0 : this.size
    if (lost > 0) this.text = ''
    this.isSynced = true
    return lost
  }

  damage(how: Damage['how'], offset: number): void {
    const rest = String.fromCharCode(this.text.charCodeAt(offset) ^ 0xff) + this.text.slice(offset + 1)
    this.text = this.text.slice(0, offset) + (how === 'flip' ? rest : '')
  }
}

/** Applies a power loss or damage to the files of a folder. Call it when no process uses the folder. */
export function loseData(folder: string, loss: FileLoss): LostData {
  const changed = [...files].flatMap(([path, file]) => {
    if (!path.startsWith(folder + sep)) return []
    const name = relative(folder, path)
    const bytes = loss.kind === 'powerLoss' ? file.loseUnsynced() : damage(name, file, loss)
    return bytes > 0 ? [{ name, bytes }] : []
  })
  return {
    bytes: changed.reduce((sum, { bytes }) => sum + bytes, 0),
    files: changed.slice(0, MAX_NAMED_FILES).map(({ name }) => name),
  }
}

function damage(name: string, file: SimulatedFile, { file: glob, how, at }: Damage): number {
  const { size } = file
  if (size === 0 || !matchesGlob(name, glob)) return 0
  const offset = damagedOffset(at, size)
  file.damage(how, offset)
  return how === 'flip' ? 1 : size - offset
}
