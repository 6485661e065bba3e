// Defines `trellis open`, which serves the page of a testnet on loopback and opens it in the browser.
import { once } from 'node:events'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { suggest } from '../../foundation/text/command-line.ts'
import { UsageError } from '../../sdk/errors.ts'
import { listenForInterrupts } from '../../sdk/interrupts.ts'
import { chooseTransport, type PageTransport, pageTransports } from '../../sdk/watch/page-transport.ts'
import { requireWebrtc } from '../open/webrtc.ts'
import type { Terminal } from '../terminal.ts'
import { addPlaceOptions, type PlaceOptions, withDriver } from './place.ts'

interface OpenOptions extends PlaceOptions {
  readonly browser?: boolean
  readonly port?: number
  readonly readonly?: boolean
  readonly transport?: PageTransport
}

export function addOpen(program: Command, terminal: Terminal): void {
  addPlaceOptions(program.command('open [name]').description('show a testnet in the browser'))
    .option('--no-browser', 'only print the address of the page')
    .option('--port <number>', 'serve the page on this port of 127.0.0.1; 0 for any free one', parsePort)
    .option('--readonly', 'do not let the page start and abort experiments')
    .addOption(new Option('--transport <name>', 'how its light node reaches full nodes').choices(pageTransports))
    .action((name: string | undefined, options: OpenOptions) => openTestnet(name, options, terminal))
}

function parsePort(text: string): number {
  if (/^\d+$/.test(text) && Number(text) <= 65_535) return Number(text)
  throw new InvalidArgumentError('Expected a number from 0 to 65535.')
}

/** Serves the page until `ended` aborts or, if there is no such signal, until Ctrl-C. */
export async function openTestnet(
  name: string | undefined,
  options: OpenOptions,
  terminal: Terminal,
  ended?: AbortSignal,
): Promise<void> {
  const { browser = true, readonly = false, port } = options
  if (options.transport === 'webrtc') requireWebrtc()
  const { servePage } = await import('../open/server.ts')
  const { launchBrowser } = await import('../open/browser.ts')
  await withDriver(options, terminal, async (driver, cluster) => {
    const testnet = await driver.choose(name)
    if (testnet === undefined)
      throw new UsageError(
        `no testnet runs ${cluster?.place ?? 'on this machine'}, or more than one`,
        `start one, or name one of those that ${(cluster?.suggest ?? suggest)`status`} lists`,
      )
    const transport = chooseTransport(driver.browsers?.transports(testnet) ?? [], options.transport)
    const server = await servePage({ driver, testnet, readonly, transport }, port)
    const interrupts = listenForInterrupts()
    terminal.out(server.url)
    terminal.err(`this address shows ${testnet} until Ctrl-C`)
    const removeFile = browser ? launchBrowser(server.url, terminal) : undefined
    const stop = ended ?? interrupts.stop
    if (!stop.aborted) await once(stop, 'abort')
    removeFile?.()
    interrupts.release()
    await server.close()
  })
}
