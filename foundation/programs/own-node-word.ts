/**
 * A command that begins with this placeholder is run by the Node.js that runs Trellis.
 * The constant has its own file so that pure code can import it: node-command.ts, which replaces it, does I/O.
 */
export const OWN_NODE = '{node}'
