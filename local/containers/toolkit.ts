// The one image that Trellis brings into an engine (ADR 114). It has /opt/trellis as a pod has it, the agent, and the agent's programs.
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { NATIVE_PROGRAM } from '../../foundation/native-program.ts'
import { packageFolder } from '../../foundation/package-folder.ts'
import { isLoader, kernelToolFiles, linkedLibraries } from '../../foundation/program-files.ts'
import { nativeTracer } from '../program.ts'
import type { Engine } from './engine.ts'
import { type ContainerFile, tarOf } from './files.ts'
import { findImage, followImageJob } from './pull.ts'

/** No registry is asked for a name below localhost. */
const REPOSITORY = 'localhost/trellis-toolkit'
const TOOLS = '/opt/trellis'
const BUNDLES = /^(sidecar|[a-z]+-agent|pod-main|throttle-child|keeper)(-part-.*)?\.js$/

/** The modes do not depend on the umask of the installation, because any user runs these files. */
const copyOf = (from: string, path = from): ContainerFile => ({ from, path, mode: 0o755 })

function tagOf(parts: readonly (string | Uint8Array)[]): string {
  const hash = parts.reduce((sum, part) => sum.update(part), createHash('sha256'))
  return hash.digest('hex').slice(0, 16)
}

/** Returns Node.js and the agent's programs with their libraries. */
function runtimeFiles(): ContainerFile[] {
  const libraries = linkedLibraries(process.execPath)
  const system = new Map([...libraries.map(path => [path, path] as const), ...kernelToolFiles()!])
  return [
    ...['/run', '/opt', TOOLS, `${TOOLS}/lib`].map(path => ({ path })),
    { path: '/tmp', mode: 0o1777 },
    ...system.entries().map(([path, from]) => copyOf(from, path)),
    ...libraries.map(from => copyOf(from, `${TOOLS}/lib/${basename(from)}`)),
    copyOf(libraries.find(isLoader)!, `${TOOLS}/loader`),
    copyOf(process.execPath, `${TOOLS}/node`),
  ]
}

function bundleFiles(): ContainerFile[] {
  const [dist, tracer] = [join(packageFolder(), 'dist'), nativeTracer()]
  return [
    ...readdirSync(dist).flatMap(name => (BUNDLES.test(name) ? [copyOf(join(dist, name), `tools/${name}`)] : [])),
    ...('program' in tracer ? [copyOf(tracer.program, `tools/${NATIVE_PROGRAM}`)] : []),
    { path: 'tools/package.json', content: '{ "type": "module" }\n' },
  ]
}

/** Returns the name of the image, which it makes if the engine does not have it yet. @throws LocalError */
export async function toolkitImage(engine: Engine, progress: (line: string) => void = () => {}): Promise<string> {
  const runtime = runtimeFiles()
  // Hashing Node.js itself would slow down every start.
  const stamps = runtime.map(({ path, from }) => `${path} ${from && [statSync(from).size, statSync(from).mtimeMs]}`)
  const tag = `base-${tagOf([process.version, ...stamps])}`
  const content = `FROM ${REPOSITORY}:${tag}\nCOPY tools ${TOOLS}\n`
  const context: ContainerFile[] = [{ path: 'Dockerfile', content }, { path: 'tools' }, ...bundleFiles()]
  const name = `${REPOSITORY}:${tagOf(context.flatMap(({ path, from, content = '' }) => [path, from ? readFileSync(from) : content]))}`
  if (await findImage(engine, name)) return name
  progress(`copying the tools of Trellis into ${engine.name}, once for this version`)
  if (!(await findImage(engine, `${REPOSITORY}:${tag}`)))
    await followImageJob(await engine.docker.importImage(tarOf(runtime), { repo: `${REPOSITORY}:${tag}` }))
  await followImageJob(await engine.docker.buildImage(tarOf(context), { t: name, forcerm: true }))
  return name
}
