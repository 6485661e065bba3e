// Compiles the native tracer (native/README.md).
import { execFileSync } from 'node:child_process'
import { hash } from 'node:crypto'
import { existsSync, globSync, readFileSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder } from '../foundation/programs/cache-folder.ts'

const cwd = join(import.meta.dirname, '../native')
const STRICT = ['-std=gnu23', '-O1', '-Wall', '-Wextra', '-Werror']
/** Zig's C compiler has musl for every processor, and gives the same bytes on every machine. Its makers publish it on PyPI. */
const ZIG = 'ziglang==0.17.1'
const SHIPPED = [...STRICT, '-static', '-s', '-fno-sanitize=undefined']
export const tracerTargets = { x64: 'x86_64-linux-musl', arm64: 'aarch64-linux-musl' }

type CommandLine = [program: string, ...args: string[]]

function compile([program, ...options]: CommandLine, file: string): void {
  execFileSync(program, [...options, '-o', file, ...globSync('**/*.c', { cwd }).sort()], { cwd, stdio: 'pipe' })
}

/** Returns the command that compiles C for a target of Zig. pip installs Zig into the cache at the first call. */
export function crossCompiler(target: string): CommandLine {
  const folder = join(cacheFolder(), ZIG.replace('==', '-'))
  if (!existsSync(folder)) {
    const draft = `${folder}.${process.pid}`
    execFileSync('python3', ['-m', 'pip', 'install', '--no-compile', '--target', draft, ZIG], { stdio: 'pipe' })
    if (existsSync(folder)) rmSync(draft, { recursive: true })
    else renameSync(draft, folder)
  }
  return [join(folder, 'ziglang/zig'), 'cc', '-target', target]
}

/** Writes the static program to the absolute path `file`. @throws Error with the compiler's messages, also for a warning */
export const compileTracer = (target: string, file: string): void =>
  compile([...crossCompiler(target), ...SHIPPED], file)

/**
 * Compiles the tracer with this machine's compiler and its sanitizers. The first report of a sanitizer ends the
 * program.
 */
export const compileSanitizedTracer = (file: string): void =>
  compile(['cc', ...STRICT, '-g', '-fsanitize=address,undefined', '-fno-sanitize-recover=all'], file)

/** Returns the SHA-256 of the sources and the options from which the shipped program is compiled. */
export function hashTracerSources(): string {
  const texts = globSync('**/*.[ch]', { cwd })
    .sort()
    .map(name => readFileSync(join(cwd, name), 'utf8'))
  return hash('sha256', [ZIG, ...SHIPPED, ...texts].join('\0'))
}
