import { createHash } from 'node:crypto'
import { createReadStream } from 'node:fs'
import { stat } from 'node:fs/promises'
import { dropOldest } from '../bounded-map.ts'

const MAX_KNOWN_FILES = 256
const known = new Map<string, Promise<string>>()

/** Returns `sha256:HEX` of a file, which is read again only after a change. @throws the system's error */
export async function fileDigest(path: string): Promise<string> {
  const { dev, ino, size, ctimeNs } = await stat(path, { bigint: true })
  dropOldest(known, MAX_KNOWN_FILES)
  return await known.getOrInsertComputed(`${dev} ${ino} ${size} ${ctimeNs}`, async () => {
    const hash = createHash('sha256')
    for await (const chunk of createReadStream(path, { highWaterMark: 2 ** 20 })) hash.update(chunk)
    return `sha256:${hash.digest('hex')}`
  })
}
