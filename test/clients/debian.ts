// The programs of the presets that are files, unpacked from Debian's packages. That needs no root and starts no service.
import { spawnSync } from 'node:child_process'
import { machine } from 'node:os'
import { join } from 'node:path'
import { cachedPackages } from '../support/cached-packages.ts'

const boost = (...names: string[]): string[] => names.map(name => `libboost-${name}1.74.0`)

const programs = {
  // Debian 12 has no Bitcoin Core, but Litecoin Core, a fork with the same options and API.
  bitcoind: {
    path: 'usr/lib/litecoin/litecoind',
    packages: [
      'litecoind',
      ...boost('filesystem', 'thread'),
      'libdb5.3++',
      'libevent-2.1-7',
      'libevent-core-2.1-7',
      'libevent-pthreads-2.1-7',
      'libfmt9',
      'libleveldb1d',
      'libminiupnpc17',
      'libsnappy1v5',
    ],
    // Once its extension blocks are active, it builds no block without a transaction for them. -2 means never.
    args: ['-vbparams=mweb:-2:0'],
  },
  etcd: { path: 'usr/bin/etcd', packages: ['etcd-server'], args: [] },
  monero: {
    path: 'usr/bin/monerod',
    packages: [
      'monero',
      ...boost('chrono', 'filesystem', 'program-options', 'regex', 'serialization', 'thread'),
      'libbsd0',
      'libevent-2.1-7',
      'libhidapi-libusb0',
      'libicu72',
      'libminiupnpc17',
      'libnorm1',
      'libpgm-5.3-0',
      'librandomx0',
      'libsodium23',
      'libunbound8',
      'libusb-1.0-0',
      'libzmq5',
      'libgssapi-krb5-2',
      'libkrb5-3',
      'libk5crypto3',
      'libkrb5support0',
      'libkeyutils1',
    ],
    args: [],
  },
}

/** Returns `client` of a group that runs the preset with Debian's program, or why this machine cannot run that. */
export async function debianClient(preset: keyof typeof programs, log: (line: string) => void) {
  const { path, packages, args } = programs[preset]
  const found = await cachedPackages(packages, log)
  if ('missing' in found) return found
  const command = join(found.folder, path)
  const libraries = ['usr/lib', 'lib'].map(folder => join(found.folder, folder, `${machine()}-linux-gnu`))
  const env = { LD_LIBRARY_PATH: libraries.join(':') }
  const { status, stderr } = spawnSync(command, ['--version'], { env, encoding: 'utf8' })
  return status === 0 ? { client: { preset, command, env, args } } : { missing: `${path} does not run: ${stderr}` }
}
