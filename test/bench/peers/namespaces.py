"""Network namespaces for nodes, joined by a bridge in one more namespace, the hub. The host's own network stays as it is."""
import os
import signal
import subprocess
import sys

# Names the hub, and is set only inside it.
HUB_VARIABLE = "BENCH_HUB"
BRIDGE_HOST = 254


def address(node):
    """Returns the IP address of a node. Nodes count from 0."""
    return f"10.77.0.{node + 1}"


def inside(node):
    """Returns the prefix of a command that runs in the node's namespace."""
    return ["ip", "netns", "exec", f"{os.environ[HUB_VARIABLE]}-{node}"]


def enter_hub(nodes):
    """Creates the namespaces, runs this script again inside the hub, and deletes them. Returns only inside the hub."""
    if HUB_VARIABLE in os.environ:
        return
    hub = f"bench-{os.getpid()}"
    names = [f"{hub}-{node}" for node in range(nodes)]
    try:
        _create(hub, names)
        command = ["ip", "netns", "exec", hub, sys.executable, "-B", *sys.argv]
        child = subprocess.Popen(command, env={**os.environ, HUB_VARIABLE: hub}, start_new_session=True)
        for number in (signal.SIGINT, signal.SIGTERM):
            signal.signal(number, lambda *_: child.send_signal(signal.SIGINT))
        sys.exit(child.wait())
    finally:
        for name in [*names, hub]:
            subprocess.run(["ip", "netns", "delete", name], stderr=subprocess.DEVNULL)


def _create(hub, names):
    for name in [hub, *names]:
        _ip(f"netns add {name}")
        _ip(f"-n {name} link set lo up")
    _ip(f"-n {hub} link add br0 type bridge")
    _ip(f"-n {hub} addr add 10.77.0.{BRIDGE_HOST}/24 dev br0")
    _ip(f"-n {hub} link set br0 up")
    for node, name in enumerate(names):
        _ip(f"-n {hub} link add v{node} type veth peer name eth0 address {_mac(node)} netns {name}")
        _ip(f"-n {hub} link set v{node} master br0 up")
        _ip(f"-n {name} addr add {address(node)}/24 dev eth0")
        _ip(f"-n {name} link set eth0 up")
        # By default the kernel learns 1,024 neighbours for all namespaces together, which 33 nodes exceed.
        others = (other for other in range(len(names)) if other != node)
        lines = "".join(f"neighbour add {address(other)} lladdr {_mac(other)} dev eth0 nud permanent\n" for other in others)
        subprocess.run(["ip", "-n", name, "-batch", "-"], input=lines, text=True, check=True)


def _mac(node):
    return f"02:00:00:00:00:{node + 1:02x}"


def _ip(arguments):
    subprocess.run(["ip", *arguments.split()], check=True)
