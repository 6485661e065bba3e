import { NODE_PID_VARIABLE } from '../../api/companion-config.ts'

/** The process that faults kill and pause, by the number that it has on the machine. */
export const nodePid = Number(process.env[NODE_PID_VARIABLE] ?? process.pid)
