// Replaces @libp2p/logger, which formats every line even when nobody reads it.
const silent = Object.assign(() => {}, { enabled: false, trace: () => {}, error: () => {}, newScope: () => silent })
const logs = { forComponent: () => silent }

export const defaultLogger = () => logs
export const peerLogger = () => logs
export const prefixLogger = () => logs
export const logger = () => silent
export const enabled = (): boolean => false
export const enable = (): void => {}
export const disable = (): void => {}
