// Images of real programs, in the three shapes that published ones have: Debian, Alpine, and empty but for one static program.
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempDisposableSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { machine, tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { $ } from 'zx'
import { clients } from '../../clients/families/presets.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { goProgram } from '../../foundation/programs/go-tool.ts'
import { linkedLibraries, placeLibraries } from '../../foundation/programs/program-files.ts'
import type { Engine } from '../../local/containers/engine.ts'
import { tarOf } from '../../local/containers/files.ts'
import { findImage, followImageJob } from '../../local/containers/pull.ts'
import { debianClient } from '../clients/debian.ts'
import { enginePrograms } from './engines.ts'

export interface ImageRecipe {
  /** Debian has glibc, bash and setpriv, and Alpine has musl. Both have BusyBox, and the user `chain` (1000) with a home. */
  readonly base: 'debian' | 'alpine' | 'empty'
  /** Programs of this machine by their names in /usr/bin. On Debian they get their libraries. */
  readonly programs?: Readonly<Record<string, string>>
  /** Files and folders of this machine by their paths in the image. */
  readonly files?: Readonly<Record<string, string>>
  /** Executable files by their paths in the image. */
  readonly scripts?: Readonly<Record<string, string>>
  /** Empty folders with the ids of their owners. */
  readonly folders?: Readonly<Record<string, number>>
  /** Instructions of a Dockerfile that run nothing, such as `USER 1000`. */
  readonly changes?: readonly string[]
}

export function requireFound<T extends object>(found: T) {
  if ('missing' in found) throw new Error(String(found.missing))
  return found as Exclude<T, { missing: string }>
}

/** Makes an image in the engine, and returns its name. */
export async function makeImage({ docker }: Engine, name: string, recipe: ImageRecipe): Promise<string> {
  const { base, programs, files = {}, scripts = {}, folders, changes = [] } = recipe
  const { debian } = requireFound(await enginePrograms())
  using work = mkdtempDisposableSync(join(tmpdir(), 'trellis-image-'))
  const root = join(work.path, 'root')
  const place = (path: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    return join(root, path)
  }
  const copy = (from: string, to = from) => cpSync(realpathSync(from), place(to), { recursive: true })
  if (base !== 'empty') {
    copy(join(debian, 'bin/busybox'), 'usr/bin/busybox')
    symlinkSync('usr/bin', place('bin'))
    for (const applet of execFileSync(place('bin/busybox'), ['--list'], { encoding: 'utf8' }).trim().split('\n'))
      if (!['busybox', 'setpriv'].includes(applet)) symlinkSync('busybox', place(`bin/${applet}`))
    writeFileSync(place('etc/passwd'), 'root:x:0:0::/root:/bin/sh\nchain:x:1000:1000::/home/chain:/bin/sh\n')
    writeFileSync(place('etc/group'), 'root:x:0:\nchain:x:1000:\n')
    writeFileSync(place(base === 'alpine' ? 'etc/alpine-release' : 'etc/debian_version'), '')
    await $`mkdir -m 1777 ${place('tmp')}`
  }
  if (base === 'alpine') copy(join(debian, `lib/${machine()}-linux-musl/libc.so`), `lib/ld-musl-${machine()}.so.1`)
  const ofBase = base === 'debian' ? { bash: '/bin/bash', setpriv: '/usr/bin/setpriv' } : undefined
  for (const [program, from] of Object.entries({ ...ofBase, ...programs })) {
    copy(from, `usr/bin/${program}`)
    for (const [path, library] of placeLibraries(base === 'debian' ? linkedLibraries(from) : [])) copy(library, path)
  }
  for (const [path, from] of Object.entries(files)) copy(from, path)
  for (const [path, text] of Object.entries(scripts)) writeFileSync(place(path), text, { mode: 0o755 })
  for (const [path, id] of Object.entries({ ...(base !== 'empty' && { root: 0, 'home/chain': 1000 }), ...folders }))
    await $`install -d -o ${id} -g ${id} ${place(path)}`
  const archive = join(work.path, 'root.tar')
  await $`tar -C ${root} --numeric-owner -cf ${archive} .`
  const options = { repo: name, changes: ['ENV PATH=/usr/local/bin:/usr/bin:/bin', ...changes] }
  await followImageJob(await docker.importImage(archive, options))
  return name
}

/** Makes an image that differs from `base` only in the volumes that it declares, and returns its name. */
export async function withVolumes({ docker }: Engine, base: string, volumes: readonly string[]): Promise<string> {
  const name = `${base}-with-volumes`
  const context = tarOf([{ path: 'Dockerfile', content: `FROM ${base}\nVOLUME ${volumes.join(' ')}\n` }])
  await followImageJob(await docker.buildImage(context, { t: name, forcerm: true }))
  return name
}

const cometbft = async () => ({
  cometbft: requireFound(await goProgram('cometbft', clients.cometbft.module, console.error)).program,
})

const recipes = {
  busybox: async () => ({ base: 'alpine', changes: ['CMD ["sh"]'] }),
  'cometbft-alpine': async () => ({
    base: 'alpine',
    programs: await cometbft(),
    folders: { cometbft: 1000 },
    changes: [
      'USER chain',
      'ENV CMTHOME=/cometbft',
      'ENV CMT_CONSENSUS_TIMEOUT_COMMIT=500ms',
      'WORKDIR /cometbft',
      'VOLUME /cometbft',
      'EXPOSE 26656',
      'EXPOSE 26657',
      'ENTRYPOINT ["cometbft"]',
      'CMD ["node","--proxy_app=kvstore"]',
    ],
  }),
  'cometbft-empty': async () => ({
    base: 'empty',
    programs: await cometbft(),
    changes: ['USER 65532:65532', 'ENTRYPOINT ["/usr/bin/cometbft"]'],
  }),
  // Its entrypoint starts as root and changes the user, as those with gosu do.
  'etcd-debian': async () => ({
    base: 'debian',
    programs: { etcd: requireFound(await debianClient('etcd', console.error)).client.command },
    scripts: {
      'entrypoint.sh':
        '#!/bin/bash\nchown chain /var/lib/etcd\nexec setpriv --reuid 1000 --regid 1000 --clear-groups "$@"\n',
    },
    folders: { 'var/lib/etcd': 0 },
    changes: ['VOLUME /var/lib/etcd', 'WORKDIR /var/lib/etcd', 'ENTRYPOINT ["/entrypoint.sh"]', 'CMD ["etcd"]'],
  }),
  'chain-debian': async () => ({
    base: 'debian',
    programs: { node: process.execPath },
    files: { chain: join(packageFolder(), 'examples/clients/exec') },
    folders: { data: 1000 },
    changes: ['USER 1000', 'VOLUME /data', 'WORKDIR /data', 'ENTRYPOINT ["node","/chain/chain.mjs"]'],
  }),
} satisfies Record<string, () => Promise<ImageRecipe>>

/** Makes the image `localhost/NAME:1` unless the engine has it, and returns that name. */
export async function testImage(engine: Engine, name: keyof typeof recipes): Promise<string> {
  const reference = `localhost/${name}:1`
  return (await findImage(engine, reference)) ? reference : makeImage(engine, reference, await recipes[name]())
}
