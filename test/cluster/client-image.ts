// Makes small images for the cases, such as one with only a client, and loads them into every machine of the cluster.
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { FoundTool } from '../../foundation/programs/go-tool.ts'
import { writeImage } from '../../tools/images/image-archive.ts'
import { loadImages } from './cluster-components.ts'
import { given } from './under-test.ts'

/** Makes an image of the files that `fill` writes into its root, and brings it to every machine. */
export async function loadFiles(
  reference: string,
  entrypoint: string,
  fill: (root: string) => Promise<void>,
): Promise<void> {
  const work = await mkdtemp(join(tmpdir(), 'trellis-client-'))
  try {
    const folder = join(work, 'root')
    const archive = join(work, 'image.tar')
    await fill(folder)
    await writeImage({ reference, folder, entrypoint: [entrypoint], env: [] }, archive)
    const machines = given.machines!
    await Promise.all(machines.nodes.map(node => loadImages(machines, node.name, [archive])))
  } finally {
    await rm(work, { recursive: true, force: true })
  }
}

/** Makes an image of the client alone, and brings it to every machine. */
export async function loadClient(found: FoundTool, name: string, reference: string): Promise<void> {
  if ('missing' in found) return
  await loadFiles(reference, `/usr/bin/${name}`, async root => {
    await mkdir(join(root, 'usr/bin'), { recursive: true })
    await copyFile(found.program, join(root, 'usr/bin', name))
    // The published images are based on Alpine, which native packages recognize by this file.
    await mkdir(join(root, 'etc'))
    await writeFile(join(root, 'etc/alpine-release'), '')
    // A pod's status may report any name of an image, so images with different names must differ.
    await writeFile(join(root, 'etc/image-name'), reference)
  })
}
