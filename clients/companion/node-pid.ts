import { NODE_PID_VARIABLE } from '../../api/companion-config.ts'
import { groupLeader } from '../../node/machine/native.ts'

/** The process that faults kill and pause, by the number that it has on the machine. */
export const nodePid = Number(process.env[NODE_PID_VARIABLE] ?? groupLeader)
