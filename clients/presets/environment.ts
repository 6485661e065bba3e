import type { ClientConfig } from '../../api/configs/sidecar-config.ts'

/**
 * A client does not inherit these variables. They are settings for the sidecar (local/start/program.ts), and folders of
 * the user in which a wipe would not find what the client stores.
 */
const NOT_INHERITED = [
  'MALLOC_ARENA_MAX',
  'MALLOC_MMAP_THRESHOLD_',
  'XDG_CACHE_HOME',
  'XDG_CONFIG_HOME',
  'XDG_DATA_HOME',
  'XDG_STATE_HOME',
]

/**
 * Returns the changes of the environment for a client and for the commands that query it, which may look for its files
 * in `HOME`.
 */
export const clientEnvironment = (
  dataDir: string,
  { env, entrypoint }: Partial<Pick<ClientConfig, 'env' | 'entrypoint'>>,
): NodeJS.ProcessEnv => ({
  ...(!entrypoint && { ...Object.fromEntries(NOT_INHERITED.map(variable => [variable, undefined])), HOME: dataDir }),
  ...env,
})
