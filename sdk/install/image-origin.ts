// Finds out where the images to install come from: the registry or the archives of a release, or a build of this
// checkout.

import { existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parse } from 'yaml'
import { cloneFolder, packageFolder } from '../../foundation/package-folder.ts'
import { required } from '../../foundation/required.ts'
import { shellLine } from '../../foundation/text/command-line.ts'
import { UsageError } from '../errors.ts'
import { runShellLine, type ShellOptions } from '../shell-line.ts'
import { shownPath } from '../shown-path.ts'
import type { Image } from './image-delivery.ts'

const imageNames = ['node', 'operator', 'agent'] as const
export type ImagesByName = Readonly<Record<(typeof imageNames)[number], Image>>

export interface ImageOrigin {
  /** This shell line builds the images. It is undefined for the archives of a release. */
  readonly build: string | undefined
  /** Before a build, the names of its archives are not known, so they are placeholders such as `NODE.tar`. */
  readonly images: ImagesByName
  /** The images run only on machines of this architecture. */
  readonly architecture: string
}

interface ImageRequirements {
  readonly version: string
  /**
   * These are the architectures of the cluster's machines, named as in images (`amd64`). The first that has images is
   * chosen.
   */
  readonly architectures: readonly string[]
  /** This folder has the archives of a release. */
  readonly folder: string | undefined
}

/** Chooses between a build and the archives of a release. @throws UsageError if no architecture has images */
export function imageOrigin({ version, architectures, folder }: ImageRequirements): ImageOrigin {
  const images = (archive: (name: string) => string): ImagesByName => {
    const entries = imageNames.map(name => [name, { reference: `trellis-${name}:${version}`, archive: archive(name) }])
    return Object.fromEntries(entries) as ImagesByName
  }
  const script = join(cloneFolder(), 'tools/images.ts')
  if (folder === undefined && existsSync(script)) {
    const hostArchitecture = process.arch === 'x64' ? 'amd64' : process.arch
    if (!architectures.includes(hostArchitecture))
      throw new UsageError(
        `the cluster's machines are ${architectures.join(' and ')}, and this one builds images for ${hostArchitecture}`,
        `pass a release directory with --images FOLDER, or run this on a machine with ${architectures[0]}`,
      )
    return {
      build: shellLine(process.execPath, script),
      images: images(name => `${name.toUpperCase()}.tar`),
      architecture: hostArchitecture,
    }
  }
  const choices = architectures.map(architecture => {
    const found = images(name => resolve(folder ?? '', `trellis-${name}-${version}-linux-${architecture}.tar`))
    return { architecture, found, missing: Object.values(found).find(({ archive }) => !existsSync(archive)) }
  })
  const { architecture, found, missing } =
    choices.find(choice => !choice.missing) ?? required(choices[0], "the architecture of the cluster's machines")
  if (missing)
    throw new UsageError(
      `${shownPath(missing.archive)} does not exist`,
      'pass the release directory with --images FOLDER, or use --no-images if the cluster can pull the images; `bin/trellis install` in a clone builds them',
    )
  return { build: undefined, images: found, architecture }
}

/**
 * Returns `HOST/PATH` of the images that were published with this package. A package that was built from a clone
 * has none.
 */
export function publishedRegistry(): string | undefined {
  const { image } = parse(readFileSync(join(packageFolder(), 'charts/trellis/values.yaml'), 'utf8'))
  return /^(.+)\/trellis-operator$/.exec(image.repository)?.[1]
}

/** Runs the build, if there is one. */
export async function builtImages({ build, images }: ImageOrigin, options: ShellOptions): Promise<ImagesByName> {
  if (build === undefined) return images
  return JSON.parse(await runShellLine(build, { ...options, cwd: cloneFolder() })) as ImagesByName
}
