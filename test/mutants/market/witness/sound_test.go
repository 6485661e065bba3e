package main

import (
	"bytes"
	"encoding/json"
	"math/rand"
	"testing"
	"time"

	"cosmossdk.io/math"
	"example.org/exampled/x/market"
	"example.org/exampled/x/market/types"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	banktypes "github.com/cosmos/cosmos-sdk/x/bank/types"
	govv1 "github.com/cosmos/cosmos-sdk/x/gov/types/v1"
)

// export returns the states of these modules on the first node, as they would stand in a genesis. Without names, it returns all.
func (net *network) export(names ...string) map[string]json.RawMessage {
	app := net.nodes[0].app
	ctx := app.NewContextLegacy(true, cmtproto.Header{Height: app.LastBlockHeight()})
	states, err := app.ModuleManager.ExportGenesisForModules(ctx, app.codec, names)
	check(net.t, err)
	return states
}

// checkedState returns the state of the market. It fails unless the module's account holds exactly what the module owes.
func (net *network) checkedState() (state types.GenesisState) {
	var bank banktypes.GenesisState
	states := net.export(market.ModuleName, banktypes.ModuleName)
	net.nodes[0].app.codec.MustUnmarshalJSON(states[market.ModuleName], &state)
	net.nodes[0].app.codec.MustUnmarshalJSON(states[banktypes.ModuleName], &bank)
	var held, owed sdk.Coins
	for _, balance := range bank.Balances {
		if balance.Address == authtypes.NewModuleAddress(market.ModuleName).String() {
			held = balance.Coins
		}
	}
	for _, order := range state.Orders {
		owed = owed.Add(order.Paid)
	}
	for _, bid := range state.Bids {
		owed = owed.Add(bid.Amount)
	}
	for _, revenue := range state.Revenues {
		owed = owed.Add(revenue.Amount...)
	}
	if !held.Equal(owed) {
		net.t.Fatalf("the module holds %s and owes %s", held, owed)
	}
	return state
}

// randomBlocks sends random transactions while the second node differs in every way. It counts the successes by type.
func (net *network) randomBlocks(seed int64, count int) map[string]int {
	d := dice{Rand: rand.New(rand.NewSource(seed)), net: net}
	successes := map[string]int{}
	net.moveToZone(330 * time.Minute)
	for height := range count {
		if height%10 == 0 {
			d.state = net.checkedState()
		}
		if height%50 == 49 {
			net.restart()
		}
		if height%100 == 60 {
			net.now = net.now.Add(market.DefaultParams().EscrowPeriod)
		}
		var transactions [][]byte
		var firstTypes []string
		for range 16 {
			sender := oneOf(d, net.accounts...)
			draw := func() sdk.Msg { return oneOf(d, d.messages(sender.address)...) }
			messages := usually(d, []sdk.Msg{draw()}, []sdk.Msg{draw(), draw()})
			transactions = append(transactions, net.sign(sender, messages...))
			firstTypes = append(firstTypes, sdk.MsgTypeURL(messages[0]))
		}
		net.simulate(transactions[0])
		net.query("Quote", &types.QueryQuoteRequest{ListingId: d.id(d.state.LastListingId), Quantity: 1, VoucherCode: d.text()})
		for index, result := range net.block(transactions...) {
			if result.IsOK() {
				successes[firstTypes[index]]++
			}
		}
	}
	return successes
}

func TestSoundModule(t *testing.T) {
	t.Run("agrees on random transactions of every type, keeps its escrow, and survives an export", func(t *testing.T) {
		expectSymptom(t, observe(t, "", false, func(net *network) {
			successes := net.randomBlocks(1, 300)
			t.Log(successes)
			for _, message := range (dice{Rand: rand.New(rand.NewSource(0)), net: net}).messages("") {
				if successes[sdk.MsgTypeURL(message)] == 0 {
					t.Errorf("%s never succeeded", sdk.MsgTypeURL(message))
				}
			}
			net.syncFromGenesis()

			net.emptyBlocks(settlementBlocks)
			exported := net.export()
			imported := newNetwork(t, false, exported)
			if !bytes.Equal(imported.export(market.ModuleName)[market.ModuleName], exported[market.ModuleName]) {
				t.Error("the imported state differs from the exported one")
			}
			imported.now = net.now.Add(market.DefaultParams().MaxAuctionDuration)
			imported.emptyBlocks(settlementBlocks)
			if state := imported.checkedState(); len(state.Orders)+len(state.Auctions)+len(state.Revenues) > 0 {
				t.Error("the new chain did not end the orders and auctions that it imported")
			}
		}), noSymptom)
	})

	t.Run("takes new parameters from governance alone", func(t *testing.T) {
		expectSymptom(t, observe(t, "", false, func(net *network) {
			// This account has all the stake.
			voter := net.accounts[0]
			params := types.Params{FeeRate: math.LegacyOneDec(), EscrowPeriod: time.Second, MaxAuctionDuration: time.Minute, SettlementInterval: 1}
			if net.try(voter, &types.MsgUpdateParams{Authority: voter.address, Params: params}).IsOK() {
				t.Fatal("an account changed the parameters")
			}
			update := &types.MsgUpdateParams{Authority: authtypes.NewModuleAddress("gov").String(), Params: params}
			rules := govv1.DefaultParams()
			proposal, err := govv1.NewMsgSubmitProposal([]sdk.Msg{update}, rules.MinDeposit, voter.address, "", "Edges", "Edges", false)
			check(t, err)
			net.send(voter, proposal, govv1.NewMsgVote(sdk.MustAccAddressFromBech32(voter.address), 1, govv1.OptionYes, ""))
			net.now = net.now.Add(*rules.VotingPeriod)
			net.block()
			if got := net.checkedState().Params; got.String() != params.String() {
				t.Fatalf("the parameters are %s", got.String())
			}
			net.randomBlocks(2, 100)
			net.checkedState()
		}), noSymptom)
	})
}
