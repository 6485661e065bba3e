package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand"
	"testing"
	"time"

	abci "github.com/cometbft/cometbft/abci/types"
	cmttypes "github.com/cometbft/cometbft/types"
	"github.com/cosmos/cosmos-sdk/client"
	"github.com/cosmos/cosmos-sdk/crypto/keys/secp256k1"
	"github.com/cosmos/cosmos-sdk/testutil/sims"
	sdk "github.com/cosmos/cosmos-sdk/types"
	authtx "github.com/cosmos/cosmos-sdk/x/auth/tx"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	banktypes "github.com/cosmos/cosmos-sdk/x/bank/types"
	"github.com/cosmos/gogoproto/proto"
)

// A symptom is what would stop a node of a real network. The names are those of bugs.ts.
type symptom string

const (
	noSymptom     symptom = ""
	stateDiffers  symptom = "state-differs"
	resultsDiffer symptom = "results-differ"
	blockPanics   symptom = "block-panics"
)

type account struct {
	key      *secp256k1.PrivKey
	address  string
	number   uint64
	sequence uint64
}

// A network gives the same blocks to each of its nodes, and compares the two hashes that CometBFT compares.
type network struct {
	t *testing.T
	// In a uniform network, the methods that would make a node differ do nothing.
	isUniform bool
	nodes     []*node
	accounts  []*account
	txConfig  client.TxConfig
	genesis   *abci.RequestInitChain
	blocks    []*abci.RequestFinalizeBlock
	responses []*abci.ResponseFinalizeBlock
	now       time.Time
}

// observe runs the steps on two nodes with that bug, until the first symptom.
func observe(t *testing.T, bug string, isUniform bool, steps func(*network)) (seen symptom) {
	t.Setenv("BUG", bug)
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case symptom:
			seen = reason
		default:
			panic(reason)
		}
	}()
	steps(newNetwork(t, isUniform, nil))
	return noSymptom
}

// newNetwork starts a chain with four funded accounts. The states of modules in `given` replace those of its genesis.
func newNetwork(t *testing.T, isUniform bool, given map[string]json.RawMessage) *network {
	net := &network{t: t, isUniform: isUniform, nodes: []*node{newNode(t), newNode(t)}, now: time.Now().UTC().Add(-time.Hour)}
	app := net.nodes[0].app
	net.txConfig = authtx.NewTxConfig(app.codec, authtx.DefaultSignModes)
	var accounts []authtypes.GenesisAccount
	var balances []banktypes.Balance
	for number := range uint64(4) {
		key := secp256k1.GenPrivKeyFromSecret([]byte{byte(number)})
		address := sdk.AccAddress(key.PubKey().Address())
		net.accounts = append(net.accounts, &account{key: key, address: address.String(), number: number})
		accounts = append(accounts, authtypes.NewBaseAccount(address, nil, number, 0))
		funds := sdk.NewCoins(stake(1e15), sdk.NewInt64Coin("token", 1e15))
		balances = append(balances, banktypes.Balance{Address: address.String(), Coins: funds})
	}
	validators, err := sims.CreateRandomValidatorSet()
	check(t, err)
	modules, err := sims.GenesisStateWithValSet(app.codec, app.DefaultGenesis(), validators, accounts, balances...)
	check(t, err)
	for name, state := range given {
		modules[name] = state
	}
	state, err := json.Marshal(modules)
	check(t, err)
	limits := cmttypes.DefaultConsensusParams().ToProto()
	limits.Block.MaxGas = -1
	net.genesis = &abci.RequestInitChain{ChainId: chainID, Time: net.now, ConsensusParams: &limits, AppStateBytes: state}
	for _, n := range net.nodes {
		net.initialize(n)
	}
	net.block()
	return net
}

func stake(amount int64) sdk.Coin {
	return sdk.NewInt64Coin(sdk.DefaultBondDenom, amount)
}

func (net *network) initialize(n *node) {
	_, err := n.app.InitChain(net.genesis)
	check(net.t, err)
}

// sign returns the next transaction of the account. Its gas is ample.
func (net *network) sign(sender *account, messages ...sdk.Msg) []byte {
	memos := rand.New(rand.NewSource(0))
	numbers := []uint64{sender.number}
	sequences := []uint64{sender.sequence}
	sender.sequence++
	transaction, err := sims.GenSignedMockTx(memos, net.txConfig, messages, nil, sims.DefaultGenTxGas, chainID, numbers, sequences, sender.key)
	check(net.t, err)
	encoded, err := net.txConfig.TxEncoder()(transaction)
	check(net.t, err)
	return encoded
}

// block executes the transactions on all nodes, a second after the last block.
func (net *network) block(transactions ...[]byte) []*abci.ExecTxResult {
	net.now = net.now.Add(time.Second)
	block := &abci.RequestFinalizeBlock{Height: int64(len(net.blocks) + 1), Time: net.now, Txs: transactions}
	first := net.execute(net.nodes[0], block)
	net.blocks = append(net.blocks, block)
	net.responses = append(net.responses, first)
	for _, other := range net.nodes[1:] {
		net.compare(first, net.execute(other, block))
	}
	return first.TxResults
}

func (net *network) execute(n *node, block *abci.RequestFinalizeBlock) *abci.ResponseFinalizeBlock {
	response, panicked := n.execute(block)
	if panicked != nil {
		net.t.Logf("block %d panics: %s", block.Height, panicked)
		panic(blockPanics)
	}
	return response
}

func (net *network) compare(one, other *abci.ResponseFinalizeBlock) {
	if !bytes.Equal(one.AppHash, other.AppHash) {
		panic(stateDiffers)
	}
	if !bytes.Equal(cmttypes.NewResults(one.TxResults).Hash(), cmttypes.NewResults(other.TxResults).Hash()) {
		panic(resultsDiffer)
	}
}

// try sends one transaction in a block of its own.
func (net *network) try(sender *account, messages ...sdk.Msg) *abci.ExecTxResult {
	return net.block(net.sign(sender, messages...))[0]
}

// send is try for a transaction that must succeed.
func (net *network) send(sender *account, messages ...sdk.Msg) {
	net.t.Helper()
	if result := net.try(sender, messages...); result.IsErr() {
		net.t.Fatalf("%s failed: %s", sdk.MsgTypeURL(messages[0]), result.Log)
	}
}

func (net *network) emptyBlocks(count int) {
	for range count {
		net.block()
	}
}

// The methods below make the second node differ from the first.

func (net *network) restart() {
	if !net.isUniform {
		net.nodes[1].start()
	}
}

func (net *network) moveToZone(offset time.Duration) {
	if !net.isUniform {
		net.nodes[1].zone = time.FixedZone("elsewhere", int(offset.Seconds()))
	}
}

// query ignores a refusal, which is an answer too.
func (net *network) query(method string, request proto.Message) {
	if net.isUniform {
		return
	}
	data, err := proto.Marshal(request)
	check(net.t, err)
	path := fmt.Sprintf("/bazaar.market.v1.Query/%s", method)
	_, err = net.nodes[1].app.Query(net.t.Context(), &abci.RequestQuery{Path: path, Data: data})
	check(net.t, err)
}

// simulate ignores a failure, as query does.
func (net *network) simulate(transaction []byte) {
	if !net.isUniform {
		_, _, _ = net.nodes[1].app.Simulate(transaction)
	}
}

// syncFromGenesis lets a new node execute all blocks so far.
func (net *network) syncFromGenesis() {
	if net.isUniform {
		return
	}
	late := newNode(net.t)
	net.initialize(late)
	for index, block := range net.blocks {
		net.compare(net.responses[index], net.execute(late, block))
	}
}
