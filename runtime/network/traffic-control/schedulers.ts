// Reads and changes the packet schedulers (qdiscs) of a network namespace's devices, with `ip` and `tc`. Trellis uses
// their classes to delay, limit and lose packets.
import type { RunTool } from '../kernel.ts'
import type { KernelPlan } from '../plan.ts'
import { compileTc, type Device } from './tc-commands.ts'
import { parseClasses, parseDevices, parseQdiscs, presentOf, type Qdisc } from './tc-present.ts'

/** A device has a scheduler of another program, which that of Trellis would replace. */
export class ForeignScheduler extends Error {
  constructor(device: string, kind: string) {
    super(`${device} already has a qdisc of another program (${kind}): remove it, or use \`injector: userspace\``)
    this.name = 'ForeignScheduler'
  }
}

/** Returns the devices that are up, except for loopback. */
export const devices = async (run: RunTool): Promise<Device[]> =>
  parseDevices(await run('ip', ['-j', 'link', 'show', 'up']))

export const qdiscsOf = async (run: RunTool, { name }: Device): Promise<Qdisc[]> =>
  parseQdiscs(await run('tc', ['-s', '-j', 'qdisc', 'show', 'dev', name]))

/**
 * Adds the classes that the plan needs. Call the returned function once no packets are steered to old classes: it
 * removes them.
 * @throws ForeignScheduler, KernelRefused
 */
export async function prepareSchedulers(run: RunTool, plan: KernelPlan): Promise<() => Promise<void>> {
  const add: string[] = []
  const remove: string[] = []
  for (const device of await devices(run)) {
    const { name } = device
    const found = presentOf(await qdiscsOf(run, device), parseClasses(await run('tc', ['class', 'show', 'dev', name])))
    if (found.kind === 'foreign') {
      if (plan.steering.length > 0 || plan.loses) throw new ForeignScheduler(name, found.root)
      continue
    }
    const commands = compileTc(device, plan, found.present)
    add.push(...commands.add)
    remove.push(...commands.remove)
  }
  await batch(run, add)
  return () => batch(run, remove)
}

const batch = async (run: RunTool, commands: readonly string[]): Promise<void> => {
  if (commands.length > 0) await run('tc', ['-batch', '-'], `${commands.join('\n')}\n`)
}
