// A virtual machine with Debian's kernel for arm64. Its whole file system is an initramfs.
import { existsSync, globSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { $ } from 'zx'
import { cacheFolder } from '../../foundation/programs/cache-folder.ts'
import { aptOptionsFor, unpack, withLibraries } from '../../tools/debian-packages.ts'
import { installPrograms } from '../../tools/debian-programs.ts'

const QEMU = '/usr/bin/qemu-system-aarch64'
/** The limit counts CPU time, because the machine gets only the time that other tests leave. */
const MAX_CPU_SECONDS = 840
const packages = ['libstdc++6', 'libatomic1', 'dash', 'coreutils', 'perl-base', 'busybox-static']
const run = $({ quiet: true })

const INIT = `#!/bin/sh
export PATH=/usr/local/bin:/usr/bin:/bin:/applets HOME=/tmp NO_COLOR=1 NODE_COMPILE_CACHE=/tmp/compiled
mkdir -p /applets /proc /tmp; /bin/busybox --install -s /applets; chmod 755 /
mount -t proc proc /proc; mount -t tmpfs tmpfs /tmp; mount -t devtmpfs dev /dev
mkdir /dev/shm; mount -t tmpfs tmpfs /dev/shm; ln -s /proc/self/fd/1 /dev/stdout; ip link set lo up
echo user:x:1000:1000::/tmp:/bin/sh > /etc/passwd
sh /script 2>&1 </dev/null | cat
reboot -f
`

/** Returns a folder with the kernel and the programs, which are downloaded once. */
async function debianForArm(): Promise<string> {
  const folder = join(cacheFolder(), `arm64-${packages.join('-')}`)
  if (existsSync(folder)) return folder
  const draft = `${folder}.${process.pid}`
  const aptOptions = await aptOptionsFor('arm64')
  mkdirSync(draft)
  const kernel = /Depends: (\S+)/.exec(await run`apt-cache ${aptOptions} depends linux-image-cloud-arm64`.text())![1]!
  await unpack([kernel], join(draft, 'kernel'), { aptOptions })
  await unpack(await withLibraries(packages, aptOptions), join(draft, 'root'), { aptOptions })
  renameSync(draft, folder)
  return folder
}

/**
 * Boots with the files of the folder `root`, runs the shell script as root, and returns the console. The machine's clock counts
 * instructions and skips idle time, so the results do not depend on the speed of this machine.
 */
export async function runOnArm(root: string, script: string, signal: AbortSignal): Promise<string> {
  await installPrograms({ [QEMU]: 'qemu-system-arm', '/usr/bin/cpio': 'cpio' }, console.error)
  const debian = await debianForArm()
  writeFileSync(join(root, 'init'), INIT, { mode: 0o755 })
  writeFileSync(join(root, 'script'), script)
  const image = `${root}.cpio`
  writeFileSync(image, '')
  for (const cwd of [join(debian, 'root'), root])
    await run({ cwd })`find . -path ./usr/share -prune -o -print | cpio -o -H newc >> ${image}`
  const machine = ['-machine', 'virt', '-cpu', 'cortex-a72', '-m', '3G', '-icount', 'shift=0,sleep=off']
  // The console sends single bytes. From a pipe, zx would decode the parts of a character separately.
  const output = `${root}.console`
  writeFileSync(output, '')
  const devices = ['-nodefaults', '-display', 'none', '-serial', `file:${output}`, '-no-reboot']
  const [kernel] = globSync(join(debian, 'kernel/boot/vmlinuz-*'))
  const boot = ['-kernel', kernel, '-initrd', image, '-append', 'console=ttyAMA0 quiet panic=-1 mitigations=off']
  const limited = ['setpriv', '--pdeathsig', 'TERM', 'prlimit', `--cpu=${MAX_CPU_SECONDS}`]
  const { stderr } = await run({ signal, nothrow: true })`exec ${limited} ${QEMU} ${machine} ${devices} ${boot}`
  return readFileSync(output, 'utf8').replaceAll('\r', '') + stderr
}
