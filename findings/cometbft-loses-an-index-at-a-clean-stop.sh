#!/usr/bin/env bash
# CometBFT v0.38.26 (github.com/cometbft/cometbft) can commit a block during a clean shutdown without indexing it. After the next
# start the transactions of that block are in the chain, but the method `tx` does not find them, although every exit had the code 0.
#
# Seen, on one validator with fast blocks that gets SIGTERM while it takes transactions:
#   a transaction in a block is not found
# It is a race, so the node is stopped up to 40 times. Needs Go and Python. Exits with 1 when CometBFT behaves differently.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"

GOBIN="$folder/bin" go install github.com/cometbft/cometbft/cmd/cometbft@v0.38.26
bin/cometbft init --home home > /dev/null
sed -i 's/^timeout_commit = .*/timeout_commit = "1ms"/' home/config/config.toml

python3 - <<'PYTHON'
import base64, hashlib, itertools, json, socket, subprocess, sys, threading, time, urllib.request

def free_port():
    with socket.create_server(('127.0.0.1', 0)) as server:
        return server.getsockname()[1]

rpc, numbers = free_port(), itertools.count()
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))

def ask(method, **params):
    body = json.dumps({'jsonrpc': '2.0', 'id': 1, 'method': method, 'params': params}).encode()
    return json.load(opener.open(f'http://127.0.0.1:{rpc}', body, timeout=5))

def start():
    ports = ['--rpc.laddr', f'tcp://127.0.0.1:{rpc}', '--p2p.laddr', f'tcp://127.0.0.1:{free_port()}']
    node = subprocess.Popen(['bin/cometbft', 'start', '--home', 'home', '--proxy_app', 'persistent_kvstore', *ports], stdout=subprocess.DEVNULL)
    for _ in range(300):
        try:
            return node, int(ask('status')['result']['sync_info']['latest_block_height'])
        except OSError:
            time.sleep(0.1)
    node.kill()
    sys.exit('the node did not start')

def send():
    try:
        while True:
            ask('broadcast_tx_sync', tx=base64.b64encode(f'key{next(numbers)}=value'.encode()).decode())
    except Exception:
        pass

def is_found(transaction):
    return 'result' in ask('tx', hash=base64.b64encode(hashlib.sha256(base64.b64decode(transaction)).digest()).decode())

node, checked = start()
try:
    for _ in range(40):
        sender = threading.Thread(target=send)
        sender.start()
        time.sleep(0.5)
        node.terminate()
        assert node.wait() == 0
        sender.join()
        node, head = start()
        # An index that is only late has caught up by then.
        time.sleep(2)
        blocks = [ask('block', height=str(height))['result']['block'] for height in range(max(checked, head - 20) + 1, head + 1)]
        checked = head
        if not all(is_found(each) for block in blocks for each in block['data']['txs'] or []):
            print('a transaction in a block is not found')
            sys.exit(0)
    sys.exit('every transaction was found')
finally:
    node.kill()
PYTHON
