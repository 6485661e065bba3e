"""Starts CometBFT validators as Trellis' preset configures them, cuts them in halves, and prints the seconds until all have a new
block, or what went wrong. Arguments: validators, and the seconds to converge, of the cut, and to heal. Needs root, and cometbft on the PATH."""
import contextlib
import json
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from cometbft import P2P_PORT, RPC_PORT, configure, output_of, running_node, wait_for_height
from namespaces import address, enter_hub, inside

# Trellis' steady state needs no more than a chain that grows.
FIRST_BLOCKS = 2


def create_validators(root, count):
    output_of("cometbft", "testnet", "--v", count, "--o", root, "--starting-ip-address", address(0), "--home", root / "cli")
    homes = [root / f"node{node}" for node in range(count)]
    peers = []
    for node, home in enumerate(homes):
        settings = {
            "rpc.laddr": f'"tcp://0.0.0.0:{RPC_PORT}"',
            "p2p.persistent_peers": f'"{",".join(peers)}"',
            "p2p.pex": "false",
            "p2p.max_num_inbound_peers": str(count),
            "consensus.timeout_commit": '"800ms"',
            "instrumentation.prometheus": "true",
        }
        configure(home, settings)
        peers.append(f"{output_of('cometbft', 'show-node-id', '--home', home).strip()}@{address(node)}:{P2P_PORT}")
    return homes


def wait_for_all(count, height, seconds):
    """Returns the highest height that a node showed."""
    deadline = time.monotonic() + seconds
    return max(wait_for_height(node, height, deadline - time.monotonic()) for node in range(count))


def apply_rules(nodes, rules):
    children = [subprocess.Popen(inside(node) + ["nft", rules]) for node in nodes]
    if any(child.wait() for child in children):
        raise RuntimeError("nft refused the rules")


def cut_in_halves(count, seconds):
    half = count // 2
    others = ", ".join(address(node) for node in range(half, count))
    rules = f"""table ip cut {{
        chain in {{ type filter hook input priority 0; ip saddr {{ {others} }} drop; }}
        chain out {{ type filter hook output priority 0; ip daddr {{ {others} }} drop; }}
    }}"""
    apply_rules(range(half), rules)
    time.sleep(seconds)
    height = wait_for_all(count, 1, 60)
    apply_rules(range(half), "delete table ip cut")
    return height


def main():
    count, converge, cut, heal = map(int, sys.argv[1:])
    enter_hub(count)
    with tempfile.TemporaryDirectory(prefix="cometbft-") as folder, contextlib.ExitStack() as nodes:
        homes = create_validators(Path(folder), count)
        for node in range(count):
            nodes.enter_context(running_node(node, homes))
        try:
            # As under Trellis, the time to converge begins when all nodes answer.
            wait_for_all(count, 0, converge)
            wait_for_all(count, FIRST_BLOCKS, converge)
            height = cut_in_halves(count, cut)
            began = time.monotonic()
            wait_for_all(count, height + 1, heal)
            print(time.monotonic() - began)
        except TimeoutError as error:
            print(json.dumps(str(error)))


if __name__ == "__main__":
    main()
