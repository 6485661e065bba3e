apiVersion: v2
name: testnet
description: A blockchain testnet, and an experiment that a release has to pass. Needs the Trellis operator
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: '>=1.30.0-0'
keywords: [blockchain, testnet, chaos]
