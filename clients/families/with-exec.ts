// Applies `client.exec` of a Testnet, in which the user describes commands and ports, on top of a client's preset.

import { apiSettingsOf } from '../../api/client/client-api.ts'
import { commandIn, type ExecSettings, parsePort, sendsTransactions } from '../../api/client/exec.ts'
import { addMethodLists } from '../../api/client/methods.ts'
import { describedChanges } from '../../api/experiment/validator-changes.ts'
import { milliseconds } from '../../api/values/units.ts'
import { regtestCoins } from '../bitcoin/preset/btcd.ts'
import type { Client } from '../presets/client.ts'
import { portsIn, usualEndpoint } from '../presets/endpoints.ts'

/** Returns the client with the program, ports, timers and transactions that the file gives it. */
export function withExec(base: Client, exec: ExecSettings | undefined): Client {
  if (!exec) return base
  const { hasOtherApplication, ...rest } = base
  const ports = Object.entries(exec.ports ?? {}).map(([name, port]) => ({ name, ...parsePort(port) }))
  const udp = ports.flatMap(({ name, isUdp }) => (isUdp ? [name] : []))
  // The heal gets this extra time for a restart. It includes the stop, because in a pod the heal begins while the old
  // client still shuts down.
  const startMs = milliseconds(exec.startTimeout ?? '0s') + milliseconds(exec.stopTimeout ?? '0s')
  const sideCommands = exec.processes?.map(({ command }) => command) ?? []
  const commands = [
    ...sideCommands,
    ...(exec.setup ?? []),
    ...(exec.prepare ?? []),
    exec.status,
    exec.watch,
    exec.stored,
    commandIn(exec.submit),
    commandIn(exec.produce),
    ...describedChanges(exec.validators).map(({ action }) => commandIn(action)),
  ]
  const peerTexts = [exec.peer, exec.member, ...(exec.processes ?? []).map(({ peer }) => peer)].flatMap(
    text => text ?? [],
  )
  const peerPorts = peerTexts.flatMap(portsIn).filter(name => name !== 'p2p')
  const { accounts, endpoints: fileEndpoints = {} } = exec
  // The processes of a node control each other through these ports, as through an engine port or that of a signer.
  const innerPorts = exec.processes?.flatMap(({ listens, connects }) => [listens ?? [], connects ?? []].flat()) ?? []
  // Each port of the file gets an endpoint for applications, unless it has one of these other uses.
  const takenPorts = [
    ...Object.keys(base.ports),
    ...udp,
    ...peerPorts,
    ...innerPorts,
    ...Object.values(fileEndpoints).flatMap(portsIn),
  ]
  const furtherEndpoints = ports.flatMap(({ name }) =>
    takenPorts.includes(name) ? [] : [[name, usualEndpoint(name)] as const],
  )
  const presetEndpoints = Object.entries(base.endpoints).filter(
    ([, url]) => !portsIn(url).some(port => udp.includes(port)),
  )
  const { url: apiUrl = '' } = apiSettingsOf(exec.api)
  const usesTls = (url: string): boolean => apiUrl.startsWith('https:') && portsIn(url)[0] === portsIn(apiUrl)[0]
  const defaults = [...presetEndpoints, ...furtherEndpoints].map(
    ([name, url]) => [name, usesTls(url) ? url.replace(/^(http|ws):/, '$1s:') : url] as const,
  )
  const endpoints = { ...Object.fromEntries(defaults), ...fileEndpoints }
  const hasCoins = apiSettingsOf(exec.api).startingBlocks
  return {
    ...rest,
    ...(hasOtherApplication && !sendsTransactions(exec) && { hasOtherApplication }),
    ...(exec.setup && { hasSetup: true }),
    // With `rejoinArgs`, only another member changes the set, as in etcd. So no validator is removed for its absence.
    ...(exec.validators?.rejoinArgs && { keepsAbsentValidators: () => true }),
    ...(exec.produce && { isTriggered: true }),
    ...(hasCoins && { chainId: regtestCoins.chainId, accounts: regtestCoins.accounts }),
    program: exec.command?.[0] ?? base.program,
    otherPrograms: commands.flatMap(command => command?.[0] ?? []).filter(name => name !== exec.command?.[0]),
    ports: { ...base.ports, ...Object.fromEntries(ports.map(({ name, number }) => [name, number])) },
    udp,
    peerPorts,
    endpoints: Object.fromEntries(Object.entries(endpoints).filter(([, url]) => url !== '')),
    ...addMethodLists(base, exec),
    ...(accounts && { accounts: async () => accounts }),
    healMs: (cutMs, network) => base.healMs(cutMs, network) + startMs,
  }
}
