"""Measures CometBFT with its kvstore application. Needs root, and cometbft and comet-driver on the PATH."""
import argparse
import contextlib
import http.client
import json
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from namespaces import address, enter_hub, inside

NODES = 4
P2P_PORT = 26656
RPC_PORT = 26657
POLL_SECONDS = 0.02
# The validator makes a few more blocks before it stops, and these must be full too.
SPARE_BLOCKS = 50


def measure_sync(root, blocks):
    """Returns how many blocks of 100 transactions a second a new node syncs from one peer, from its first block on."""
    validator, server, newcomer = range(3)
    settings = {"consensus.timeout_commit": '"0s"', "p2p.pex": "false", "p2p.persistent_peers": '""'}
    homes = create_testnet(root, 1, settings)

    socket = f"unix://{root}/fill.sock"
    filler = ["comet-driver", "fill", "-addr", socket, "-top", str(blocks + SPARE_BLOCKS)]
    with running(validator, filler, root / "fill.log"), running_node(validator, homes, socket):
        wait_for_height(validator, blocks, 400)

    data = homes[server] / "data"
    shutil.rmtree(data)
    skipped = shutil.ignore_patterns("cs.wal")
    shutil.copytree(homes[validator] / "data", data, ignore=skipped)
    (data / "priv_validator_state.json").write_text('{"height":"0","round":0,"step":0}')
    server_id = output_of("cometbft", "show-node-id", "--home", homes[server]).strip()
    configure(homes[newcomer], {"p2p.persistent_peers": f'"{server_id}@{address(server)}:{P2P_PORT}"'})

    with running_node(server, homes):
        top = wait_for_height(server, blocks, 180)
        with running_node(newcomer, homes):
            first = wait_for_height(newcomer, 1, 300)
            began = time.monotonic()
            # Block sync needs the next block to verify one, so it ends one below the top.
            last = wait_for_height(newcomer, top - 1, 300)
            return (last - first) / (time.monotonic() - began)


def measure_load(root, rate, seconds):
    """Offers four validators so many transactions a second, and returns their blocks as JSON."""
    homes = create_testnet(root, NODES, {})
    urls = ",".join(f"http://{address(node)}:{RPC_PORT}" for node in range(NODES))
    with contextlib.ExitStack() as nodes:
        for node in range(NODES):
            nodes.enter_context(running_node(node, homes))
        wait_for_height(0, 4, 120)
        return output_of("comet-driver", "load", "-rate", rate, "-duration", f"{seconds}s", "-rpc", urls)


def create_testnet(root, validators, settings):
    """Writes the files of all nodes, the validators first, and returns their home folders."""
    sizes = ["--v", validators, "--n", NODES - validators]
    output_of("cometbft", "testnet", *sizes, "--o", root, "--starting-ip-address", address(0), "--home", root / "cli")
    homes = [root / f"node{node}" for node in range(NODES)]
    for home in homes:
        configure(home, {"rpc.laddr": f'"tcp://0.0.0.0:{RPC_PORT}"', "instrumentation.prometheus": "true", **settings})
    return homes


def configure(home, settings):
    """Replaces values in config.toml. The keys of `settings` are SECTION.NAME, and its values are TOML."""
    file = home / "config" / "config.toml"
    section, lines = "", []
    for line in file.read_text().splitlines():
        if line.startswith("["):
            section = line.strip("[]")
        name = line.partition("=")[0].strip()
        value = settings.get(f"{section}.{name}")
        lines.append(line if value is None else f"{name} = {value}")
    file.write_text("\n".join(lines) + "\n")


def running_node(node, homes, application="kvstore"):
    return running(node, ["cometbft", "start", "--home", homes[node], "--proxy_app", application], homes[node] / "log")


@contextlib.contextmanager
def running(node, command, log):
    """Runs the command in the node's namespace until the block ends. Prints the end of its log if the block fails."""
    with log.open("wb") as output:
        process = subprocess.Popen(inside(node) + command, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
    try:
        yield
    except Exception:
        print(log.read_text(errors="replace")[-1000:], file=sys.stderr)
        raise
    finally:
        process.send_signal(signal.SIGINT)
        try:
            process.wait(20)
        except subprocess.TimeoutExpired:
            process.kill()
            process.wait()


def wait_for_height(node, height, seconds):
    """Returns the node's height as soon as it is at least `height`. Raises TimeoutError after `seconds`."""
    deadline = time.monotonic() + seconds
    with contextlib.closing(http.client.HTTPConnection(address(node), RPC_PORT, timeout=5)) as connection:
        while time.monotonic() < deadline:
            try:
                connection.request("GET", "/status")
                reached = int(json.load(connection.getresponse())["result"]["sync_info"]["latest_block_height"])
                if reached >= height:
                    return reached
            except (OSError, http.client.HTTPException, KeyError):
                # The node is still starting. The next request connects again.
                connection.close()
            time.sleep(POLL_SECONDS)
    raise TimeoutError(f"node {node} did not reach height {height} within {seconds} s")


def output_of(*command):
    return subprocess.run([str(word) for word in command], check=True, stdout=subprocess.PIPE, text=True).stdout


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    commands = parser.add_subparsers(dest="command", required=True)
    commands.add_parser("sync", help=measure_sync.__doc__).add_argument("blocks", type=int)
    load = commands.add_parser("load", help=measure_load.__doc__)
    load.add_argument("rate", type=int)
    load.add_argument("seconds", type=int)
    arguments = parser.parse_args()
    enter_hub(NODES)
    with tempfile.TemporaryDirectory(prefix="cometbft-") as folder:
        if arguments.command == "sync":
            print(measure_sync(Path(folder), arguments.blocks))
        else:
            print(measure_load(Path(folder), arguments.rate, arguments.seconds))


if __name__ == "__main__":
    main()
