// What the operator tells the sidecar in a pod about the place of its scripts, and about the containers of processes
// that have an image of their own (ADR 30).

/** The variable of the node's container that has a `PodLayout` as JSON. */
export const LAYOUT_VARIABLE = 'TRELLIS_POD_LAYOUT'
/**
 * This variable has the image's own values of the variables that were changed for the node supervisor, as JSON. null
 * means that the image had no value.
 */
export const IMAGE_ENV_VARIABLE = 'TRELLIS_IMAGE_ENV'
/** This folder has our Node.js, the bundles and the tracer, in the container of any image. */
export const TOOLS_FOLDER = '/opt/trellis'
export const SCRIPTS_FOLDER = '/opt/trellis-scripts'
/** The data folder in a pod. */
export const DATA_DIR = '/var/lib/trellis'
/**
 * TCP ports of every node; each pod has its own address, so they need not differ. They are in the range that clients
 * may not use.
 */
export const POD_PORTS = { p2p: 17_400, websocket: 17_401, http: 17_402, admin: 17_403 } as const

export interface PodLayout {
  /** The folder in the pod that corresponds to the folder of the Testnet's file. It is `SCRIPTS_FOLDER` or below it. */
  readonly scripts?: string
  /** The processes that have a container of their own. Other commands of their `program` run there too. */
  readonly containers?: readonly { readonly process: string; readonly program?: string }[]
}

export const processContainer = (process: string): string => `process-${process}`

/**
 * Returns the socket of the keeper, which is the program of Trellis that runs commands in the container of this
 * process. All containers of a node share /tmp.
 */
export const keeperSocket = (process: string): string => `/tmp/trellis-${processContainer(process)}.sock`
