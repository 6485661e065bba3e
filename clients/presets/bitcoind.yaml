# Programs with the options and the API of Bitcoin Core, on a regtest chain. The tests run Litecoin Core 0.21.2.
apiVersion: trellis.dev/v1alpha1
kind: Preset
metadata: { name: bitcoind }
spec:
  chain:
    blockInterval: 2s
    promises: { blocks: lottery, finality: none, survivesCrash: nothing }
    # Regtest has no settings for these.
    calendar:
      halving: { every: 150, wait: false }
      coinbase-maturity: { lasts: 100 }
  client:
    settingsFiles: [bitcoin.conf]
    files:
      # Addresses count only with the name of the chain before them.
      bitcoin.conf:
        listen: 1
        regtest.bind: '{host}:{port.p2p}'
        # It dials no peers but these, also when there are none.
        regtest.noconnect: 1
        regtest.connect: ['{peer}']
        listenonion: 0
        natpmp: 0
        # Peers are never banned, because through relays all have the same address.
        whitelist: [127.0.0.0/8, '{host}/24']
        # The starting blocks are old, and a node with an old head relays nothing. This is a century.
        maxtipage: 3153600000
        txindex: 1
        regtest.rpcbind: '{host}'
        regtest.rpcport: '{port.api}'
        # Applications call from outside of its namespace, with the password.
        rpcallowip: 0.0.0.0/0
        rpcuser: trellis
        rpcpassword: '{password}'
    exec:
      command: [bitcoind, -regtest, '-datadir={home}', '-conf={home}/bitcoin.conf']
      ports: { p2p: 18444, api: 18443 }
      endpoints: { rpc: 'http://trellis:{password}@{host}:{port.api}' }
      api: { standard: bitcoin, url: 'http://trellis:{password}@{host}:{port.api}', startingBlocks: true }
      # The reward goes to an output that names the miner and the time.
      produce: { rpc: generatetodescriptor, params: [1, 'raw(6a28{mark})'] }
      # These write or read files.
      closedMethods: [dumptxoutset, loadtxoutset, savemempool, importmempool, exportasmap,
        dumpwallet, backupwallet, importwallet, restorewallet, exportwatchonlywallet]
      # These stop a node, or change its peers, its clock or its choice of blocks.
      closedInPods: [stop, logging, setmocktime, mockscheduler, echoipc,
        addnode, disconnectnode, addconnection, addpeeraddress, sendmsgtopeer, setban, clearbanned, setnetworkactive,
        'generate*', submitblock, submitheader, prioritisetransaction,
        invalidateblock, reconsiderblock, preciousblock, pruneblockchain]
  variations:
    size: true
    weights: true
    load: true
    lateNode: true
    cache:
      nodes: some
      oneOf: { small: { client: { files: { bitcoin.conf: { dbcache: 4 } } } } }
    indexes:
      nodes: some
      oneOf: { filters: { client: { files: { bitcoin.conf: { blockfilterindex: 1 } } } } }
