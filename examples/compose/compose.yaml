# Four CometBFT validators, as many teams start them: one folder for all, fixed addresses and published ports.
# Nothing here is written for Trellis. IMAGE names any image that has `cometbft` in its PATH.
x-node: &node
  image: ${IMAGE:?name an image of CometBFT}
  user: root
  entrypoint: [cometbft]
  command: [node, --proxy_app=kvstore, --rpc.laddr=tcp://0.0.0.0:26657]
  volumes: [./build:/cometbft]
  restart: unless-stopped
  depends_on:
    genesis: { condition: service_completed_successfully }

services:
  genesis:
    image: ${IMAGE}
    user: root
    entrypoint: [cometbft]
    command: [testnet, --v=4, --o=/cometbft, --starting-ip-address=192.168.167.2]
    volumes: [./build:/cometbft]
    network_mode: none
  node0:
    <<: *node
    container_name: node0
    environment: { CMTHOME: /cometbft/node0 }
    ports: ["127.0.0.1:26657:26657"]
    networks: { chain: { ipv4_address: 192.168.167.2 } }
  node1:
    <<: *node
    container_name: node1
    environment: { CMTHOME: /cometbft/node1 }
    ports: ["127.0.0.1:26667:26657"]
    networks: { chain: { ipv4_address: 192.168.167.3 } }
  node2:
    <<: *node
    container_name: node2
    environment: { CMTHOME: /cometbft/node2 }
    ports: ["127.0.0.1:26677:26657"]
    networks: { chain: { ipv4_address: 192.168.167.4 } }
  node3:
    <<: *node
    container_name: node3
    environment: { CMTHOME: /cometbft/node3 }
    ports: ["127.0.0.1:26687:26657"]
    networks: { chain: { ipv4_address: 192.168.167.5 } }

networks:
  chain:
    ipam: { config: [{ subnet: 192.168.167.0/24 }] }
