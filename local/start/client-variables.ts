import { inheritedVariables } from '../../testnet/inherited-variables.ts'
import { hasAttachedNodes, type TestnetRecord } from '../state/record.ts'

/**
 * Returns the environment of the processes that start clients. The commands that read attached nodes are the user's own
 * tools, such as `ssh` or `kubectl`, so they keep all variables.
 */
export const variablesForClients = (record: TestnetRecord): NodeJS.ProcessEnv =>
  hasAttachedNodes(record) ? process.env : inheritedVariables(process.env)
