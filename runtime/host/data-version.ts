// The version of a node's data folder. It stands for all that Trellis stores there: the database of the built-in node,
// and the files of a sidecar and of a node supervisor. The files of another project's client are that client's affair.

import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { HOST_FOLDER, PORTABLE_HOST_FILES } from '../../api/configs/host-folder.ts'
import { tryParseJson } from '../../foundation/json/json.ts'
import { StoredFormat } from '../../foundation/stored-format.ts'

/** A step gets `{ dataDir }`, and changes the files there. It runs again if its process is killed meanwhile. */
const nodeDataFormat = new StoredFormat({ name: 'node data' })

const fileIn = (dataDir: string): string => join(dataDir, HOST_FOLDER, PORTABLE_HOST_FILES.version)

const readHeader = (file: string): unknown => (existsSync(file) ? tryParseJson(readFileSync(file, 'utf8')) : undefined)

/** Returns the version of the data, and changes nothing. @throws NewerFormatError */
export const dataVersionOf = (dataDir: string): number => nodeDataFormat.versionOf(readHeader(fileIn(dataDir)), dataDir)

/** Brings the data to the current version, before a node uses any of it. @throws NewerFormatError */
export function openNodeData(dataDir: string): void {
  const file = fileIn(dataDir)
  const version = dataVersionOf(dataDir)
  const isCurrent = version === nodeDataFormat.version
  if (isCurrent && existsSync(file)) return
  nodeDataFormat.upgrade({ dataDir }, version)
  try {
    mkdirSync(dirname(file), { recursive: true, mode: 0o700 })
    writeFileSync(`${file}.new`, JSON.stringify(nodeDataFormat.stamp({})), { flush: true })
    renameSync(`${file}.new`, file)
  } catch (error) {
    // Data of the first version needs no file, and the node itself explains a disk that it cannot write.
    if (!isCurrent) throw error
  }
}
