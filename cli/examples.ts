// Lists examples of every command, for its help and for docs/reference/cli.md. Each line can be typed as it is.
import type { Command } from 'commander'

export interface Example {
  readonly line: string
  /** Says in a few words what the example is for. */
  readonly what: string
}

const example = (line: string, what: string): Example => ({ line, what })

/** Holds the examples by command, such as `chaos run`. */
export const examples: Readonly<Record<string, readonly Example[]>> = {
  init: [
    example('trellis init', "in this folder, with Trellis' own nodes"),
    example('trellis init --client cometbft mynet', 'four CometBFT validators, in mynet/'),
    example('trellis init --client exec', 'a skeleton for your own program'),
    example('trellis init --from compose.yaml', 'for the nodes of a Compose project'),
    example(
      'trellis init --containers node0,node1 --consensus raft --yes',
      'for running containers, without questions',
    ),
  ],
  up: [
    example('trellis up examples/quickstart.yaml', 'run it until Ctrl-C'),
    example('trellis up examples/quickstart.yaml --detach --name second', 'in the background, under another name'),
    example('trellis up examples/quickstart.yaml --context', 'in the cluster of the current context'),
  ],
  down: [
    example('trellis down quickstart', 'stop it and delete its data'),
    example('trellis down --keep-data', 'stop the only one; `up` continues from its data'),
  ],
  status: [
    example('trellis status', 'all testnets of this machine, or the only one with its conditions'),
    example('trellis status quickstart --watch', 'keep updating'),
    example('trellis status -A --context -o json', 'all namespaces of a cluster, for a program'),
  ],
  nodes: [
    example('trellis nodes quickstart -o wide', 'with endpoints and peer ids'),
    example('trellis nodes -o name | head -1', 'the name of the first node'),
  ],
  env: [
    example('eval "$(trellis env)"', 'set TRELLIS_RPC_URL, TRELLIS_CHAIN_ID and more in this shell'),
    example('trellis env quickstart -o json', 'the same for a program'),
  ],
  logs: [
    example('trellis logs quickstart miner-0 --tail 50', 'the last lines of one node'),
    example(
      'trellis logs --since 12:00:41 --source all',
      'all nodes since a time of a report, with the lines of Trellis',
    ),
    example('trellis logs -f', 'follow all nodes until Ctrl-C'),
  ],
  restart: [
    example('trellis restart quickstart miner-0', 'for example after it could not start on a full disk'),
    example('trellis restart miner-0 --wipe', 'without its data, for example when that is damaged'),
  ],
  save: [example('trellis save quickstart chain.tgz', 'save it, for `trellis up --from chain.tgz`')],
  fetch: [
    example('trellis fetch cometbft', 'CometBFT, for `chain.protocol: cometbft`'),
    example('trellis fetch cosmos', 'the example application for `chain.protocol: cosmos`'),
    example('trellis fetch btcd', 'btcd, for `chain.protocol: bitcoin`'),
    example('trellis fetch geth', 'geth, for `chain.execution: geth`'),
  ],
  watch: [
    example('trellis watch quickstart', 'the dashboard; ? lists its keys, q quits'),
    example('trellis watch --plain', 'lines, for a screen reader or a log file'),
  ],
  open: [
    example('trellis open quickstart', 'open the page in your browser'),
    example('trellis open --no-browser --readonly', 'print the address of a page that cannot start experiments'),
  ],
  plan: [
    example('trellis plan examples/quickstart.yaml', 'nodes, regions, addresses, links'),
    example('trellis plan examples/clients/etcd.yaml --resolved', 'the Testnet with the fields of its preset'),
    example(
      'trellis plan examples/partition-halves.yaml --on examples/quickstart.yaml',
      'what an experiment does to a testnet',
    ),
  ],
  chaos: [
    example('trellis chaos run examples/partition-halves.yaml', 'break, heal, judge'),
    example('trellis chaos list', 'running experiments and past runs'),
  ],
  'chaos run': [
    example(
      'trellis chaos run examples/partition-halves.yaml --simulated --seeds 10',
      'ten runs in virtual time, without a testnet',
    ),
    example('trellis chaos run all --on testnet.yaml --shard 2/4', 'a quarter of the library, side by side'),
    example('trellis chaos run examples/partition-halves.yaml --report report.html', 'with a report to look at'),
    example(
      'trellis chaos run examples/partition-halves.yaml --junit out.xml -o json',
      'for CI; the exit code is the result',
    ),
    example(
      'trellis chaos run examples/latency-shares.yaml --on examples/quickstart.yaml',
      'ten runs on a testnet started for them, one table',
    ),
    example(
      'trellis chaos run examples/chaos --on examples/clients/cometbft.yaml',
      'all experiments of the library that fit this testnet',
    ),
  ],
  'chaos report': [
    example('trellis chaos report', 'the last run on this machine'),
    example('trellis chaos report nightly -n default', "last night's run of the schedule nightly"),
    example('trellis chaos report nightly-12 -n default --record run.json', 'an earlier run, and its record'),
    example('trellis chaos report run.json --report report.html', 'from a file'),
  ],
  'chaos merge': [
    example('trellis chaos merge shard-1.json shard-2.json --junit out.xml', 'for CI: one result of all shards'),
  ],
  'chaos judge': [
    example('trellis chaos judge run.json -v', 'with the evidence of passed checks'),
    example(
      'trellis chaos judge nightly -n default --junit out.xml',
      'for CI: the last run of a schedule in a cluster',
    ),
  ],
  'chaos list': [
    example('trellis chaos list -w', 'keep updating'),
    example('trellis chaos list -n default -o name', 'the names of the experiments in a cluster'),
    example('trellis chaos list nightly -n default', 'the runs of a schedule, with their heal times'),
  ],
  'chaos abort': [example('trellis chaos abort partition-halves', 'lift its faults immediately')],
  explore: [
    example('trellis explore examples/quickstart.yaml --simulated --for 2m', 'in virtual time; finds are in found/'),
    example('trellis explore examples/clients/cometbft.yaml --faults kill,partition', 'real clients, for ten minutes'),
    example(
      'trellis explore examples/quickstart.yaml --context --jobs 8 --for 8h',
      'eight testnets at a time, in a cluster',
    ),
  ],
  shrink: [
    example(
      'trellis shrink examples/partition-halves.yaml --on examples/quickstart.yaml --simulated',
      'if it fails, the smallest form that still does is in shrunk/',
    ),
  ],
  dump: [
    example('trellis dump quickstart', 'quickstart-dump-TIME in this folder'),
    example('trellis dump quickstart -n default -o report', 'from a cluster, into a folder of your choice'),
  ],
  check: [
    example('trellis check', 'can this machine run testnets?'),
    example('trellis check examples/clients/exec.yaml', 'does this file describe its client and its chain correctly?'),
    example('trellis check --context -o json', 'can the cluster run testnets, and do you have the permissions?'),
  ],
  install: [
    example('trellis install --context kind-kind', 'in a kind cluster; the images are loaded into it'),
    example('trellis install --registry ghcr.io/me/trellis', 'for a cluster that pulls them from a registry'),
    example("trellis install --load-with 'microk8s images import'", 'with the command of another tool'),
    example('trellis install --dry-run', 'only print the commands'),
  ],
  uninstall: [example('trellis uninstall --context kind-kind', 'the testnets of that cluster keep running')],
  demo: [example('trellis demo', 'a minute or two; it ends with the verdict and the path of its report')],
  completion: [
    example('source <(trellis completion bash)', 'in ~/.bashrc'),
    example('source <(trellis completion zsh)', 'in ~/.zshrc, after compinit'),
    example('trellis completion fish | source', 'in ~/.config/fish/config.fish'),
  ],
}

/** Returns the words of a command after the program's name, such as `chaos run`. */
export function commandPathOf(command: Command): string {
  if (!command.parent) return ''
  return command.parent.parent ? `${commandPathOf(command.parent)} ${command.name()}` : command.name()
}

/** Adds examples to the help of a command. `program` is the name by which the user called Trellis. */
export function addExamples(command: Command, program: string): void {
  const lines = (examples[commandPathOf(command)] ?? []).map(({ line, what }) => ({
    line: line.replaceAll(/\btrellis (?=[a-z])/g, `${program} `),
    what,
  }))
  if (lines.length === 0) return
  command.addHelpText('after', `\nExamples:\n${lines.map(({ line, what }) => `  # ${what}\n  ${line}`).join('\n')}`)
}
