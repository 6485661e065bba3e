#!/usr/bin/env bash
# btcd v0.26.2 (github.com/btcsuite/btcd) does not remove a transaction from its mempool if it gets the confirming block while it
# catches up with a peer. `getrawtransaction` then reports no block for it, although the node has that block and `--txindex`.
#
# Seen on simnet, with one transaction that both nodes had before one of them mined three blocks alone:
#   miner: height 104, mempool 0, confirmations 3
#   other: height 104, mempool 1, confirmations None
# Needs Go and Python 3. Exits with 1 when btcd behaves differently.
set -euo pipefail

folder=$(mktemp -d)
nodes=()
trap 'kill "${nodes[@]}" 2> /dev/null; wait; chmod -R u+w "$folder"; rm -rf "$folder"' EXIT
GOBIN="$folder/bin" go install github.com/btcsuite/btcd@v0.26.2

# The address is the hash of the script OP_TRUE, so its coins need no signature.
for port in 28340 28342; do
  HOME="$folder" "$folder/bin/btcd" --configfile=/dev/null --simnet --txindex --datadir="$folder/$port" --logdir="$folder/$port" --notls \
    --rpcuser=u --rpcpass=p --rpclisten="127.0.0.1:$port" --listen="127.0.0.1:$((port + 1))" \
    --miningaddr=rqTMJDfpq2kCv6VQbPDqP1opgLBeMRrasV > "$folder/$port.log" 2>&1 &
  nodes+=($!)
done

seen=$(python3 - << 'END'
import json, time, urllib.request

def node(port):
    def call(method, *params):
        body = json.dumps({'jsonrpc': '1.0', 'id': 1, 'method': method, 'params': params}).encode()
        request = urllib.request.Request(f'http://127.0.0.1:{port}', body, {'Authorization': 'Basic dTpw'})
        answer = json.load(urllib.request.urlopen(request))
        assert not answer['error'], answer
        return answer['result']
    return call

def wait(call, height):
    for _ in range(600):
        try:
            if call('getblockcount') == height: return
        except OSError: pass
        time.sleep(0.1)
    raise TimeoutError(f'no height {height}')

miner, other = node(28340), node(28342)
wait(miner, 0), wait(other, 0)
blocks = miner('generate', 101)
for block in blocks: other('submitblock', miner('getblock', block, 0))
coinbase = miner('getblock', blocks[0], 1)['tx'][0]
script = miner('gettxout', coinbase, 0)['scriptPubKey']['hex']
spent = bytes.fromhex(coinbase)[::-1].hex() + '00000000' + '020151' + 'ffffffff'
paid = (4_999_990_000).to_bytes(8, 'little').hex() + '17' + script
for call in miner, other: sent = call('sendrawtransaction', f'0100000001{spent}01{paid}00000000')
miner('generate', 3)
other('addnode', '127.0.0.1:28341', 'add')
wait(other, 104)
time.sleep(5)
for name, call in ('miner', miner), ('other', other):
    confirmations = call('getrawtransaction', sent, 1).get('confirmations')
    print(f"{name}: height {call('getblockcount')}, mempool {len(call('getrawmempool'))}, confirmations {confirmations}")
END
)
echo "$seen"
[ "$seen" = $'miner: height 104, mempool 0, confirmations 3\nother: height 104, mempool 1, confirmations None' ]
