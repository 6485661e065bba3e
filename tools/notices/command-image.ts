// Prints the bill of materials of the image trellis-cli: `node command-image.ts FOLDER`, with the unpacked package in FOLDER. The
// Dockerfile runs it on the base image, all of which stays in that image.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describeDebianBase, describeNode } from './system.ts'
import { BOM_FILE, formatBom } from './text.ts'

const folder = process.argv[2]
if (folder === undefined) throw new Error('usage: node command-image.ts FOLDER')
const read = (file: string) => JSON.parse(readFileSync(join(folder, file), 'utf8'))
const { metadata, components } = read(BOM_FILE)
const subject = { type: 'container', name: 'trellis-cli', version: metadata.component.version } as const
const others = [describeNode(), ...describeDebianBase()]
process.stdout.write(formatBom(subject, others, components))
