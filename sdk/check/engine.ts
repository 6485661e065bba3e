// Checks whether a container engine answers. Only testnets of images, Compose files and containers need one.
import { connectEngine } from '../../local/containers/engine.ts'
import type { LocalError } from '../../local/errors.ts'
import { type CheckRow, ok, without } from './row.ts'

export const engineRow = (env: NodeJS.ProcessEnv): Promise<CheckRow> =>
  connectEngine(env).then(
    ({ name, host, isRootless }) => ok('containers', `${isRootless ? 'rootless ' : ''}${name} at ${host}`),
    ({ message, fix }: LocalError) => without('containers', message, fix),
  )
