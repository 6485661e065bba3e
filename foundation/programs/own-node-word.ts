/** As the program of a command, it stands for the Node.js that runs Trellis. It is apart from node-command.ts, which needs I/O. */
export const OWN_NODE = '{node}'
