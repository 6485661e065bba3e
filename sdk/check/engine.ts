// Checks for `trellis check` whether Docker or Podman answers, and whether the programs that Trellis copies into
// containers are available. A problem is only a limitation (`without`), because only testnets of images, Compose files
// and containers need an engine.
import { connectEngine } from '../../local/containers/engine.ts'
import { toolkitSource } from '../../local/containers/toolkit.ts'
import type { LocalError } from '../../local/errors.ts'
import { type CheckRow, ok, without } from './row.ts'

export async function engineRow(env: NodeJS.ProcessEnv): Promise<CheckRow> {
  try {
    const engine = await connectEngine(env)
    await toolkitSource(engine)
    return ok('containers', `${engine.isRootless ? 'rootless ' : ''}${engine.name} at ${engine.host}`)
  } catch (error) {
    const { message, fix } = error as LocalError
    return without('containers', message, fix)
  }
}
