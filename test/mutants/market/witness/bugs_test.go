package main

import (
	"math/big"
	"testing"
	"time"

	"cosmossdk.io/math"
	"example.org/exampled/x/market"
	"example.org/exampled/x/market/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
	banktypes "github.com/cosmos/cosmos-sdk/x/bank/types"
)

var (
	largestAmount = math.NewIntFromBigInt(new(big.Int).Sub(new(big.Int).Lsh(big.NewInt(1), 256), big.NewInt(1)))
	half          = math.LegacyNewDecWithPrec(5, 1)
)

// A block with a settlement comes within this many.
var settlementBlocks = int(market.DefaultParams().SettlementInterval)

// openShop creates shop 1, and returns its owner and a customer.
func (net *network) openShop() (owner, customer *account) {
	owner = net.accounts[0]
	net.send(owner, &types.MsgCreateShop{Owner: owner.address, Name: "Shop", Category: types.Category_CATEGORY_GOODS})
	return owner, net.accounts[1]
}

func listing(owner *account) sdk.Msg {
	return &types.MsgCreateListing{Owner: owner.address, ShopId: 1, Title: "Lamp", Price: stake(1000), Stock: 10}
}

func checkout(buyer *account, code string, listingIDs ...uint64) sdk.Msg {
	message := &types.MsgCheckout{Buyer: buyer.address, VoucherCode: code}
	for _, id := range listingIDs {
		message.Items = append(message.Items, types.Item{ListingId: id, Quantity: 1})
	}
	return message
}

func voucher(owner *account, expiresAt time.Time) sdk.Msg {
	return &types.MsgIssueVoucher{Owner: owner.address, ShopId: 1, Code: "SALE", Discount: half, ExpiresAt: expiresAt}
}

func auction(owner *account, duration time.Duration) sdk.Msg {
	return &types.MsgStartAuction{Owner: owner.address, ShopId: 1, Title: "Vase", Reserve: stake(100), Duration: duration}
}

func bid(bidder *account, amount int64) sdk.Msg {
	return &types.MsgPlaceBid{Bidder: bidder.address, AuctionId: 1, Amount: math.NewInt(amount)}
}

var witnesses = []struct {
	bug     string
	symptom symptom
	// The bug does not show while all nodes are alike.
	needsDifference bool
	steps           func(*network)
}{
	{"nondeterminism-1", resultsDiffer, false, func(net *network) {
		owner, customer := net.openShop()
		net.send(owner, listing(owner))
		// Two nodes take the lines in different orders about once in five times, so this misses once in 10^10 runs.
		for range 100 {
			net.try(customer, checkout(customer, "", 1, 2))
		}
	}},
	{"nondeterminism-2", stateDiffers, true, func(net *network) {
		owner, _ := net.openShop()
		// One node goes on alone, so that a busy machine cannot put the expiry between two of them.
		net.nodes = net.nodes[:1]
		for lifetime := time.Second; lifetime < time.Minute; lifetime *= 2 {
			expiresAt := time.Now().Add(lifetime)
			if net.try(owner, voucher(owner, expiresAt)).IsOK() {
				time.Sleep(time.Until(expiresAt))
				break
			}
		}
		net.syncFromGenesis()
	}},
	{"nondeterminism-3", stateDiffers, true, func(net *network) {
		net.moveToZone(time.Hour)
		owner, customer := net.openShop()
		net.send(owner, listing(owner))
		net.send(customer, checkout(customer, "", 1))
		net.send(customer, &types.MsgConfirmOrder{Buyer: customer.address, OrderId: 1})
	}},
	{"memory-1", resultsDiffer, true, func(net *network) {
		owner, customer := net.openShop()
		net.send(owner, auction(owner, time.Hour))
		net.send(customer, bid(customer, 100))
		net.restart()
		net.send(customer, bid(customer, 200))
	}},
	{"memory-2", resultsDiffer, true, func(net *network) {
		owner, customer := net.openShop()
		net.send(owner, listing(owner))
		net.send(owner, voucher(owner, net.now.Add(24*time.Hour)))
		net.query("Quote", &types.QueryQuoteRequest{ListingId: 1, Quantity: 1, VoucherCode: "SALE"})
		net.send(customer, checkout(customer, "SALE", 1))
	}},
	{"memory-2", resultsDiffer, true, func(net *network) {
		owner, customer := net.openShop()
		net.send(owner, listing(owner))
		net.send(owner, voucher(owner, net.now.Add(24*time.Hour)))
		transaction := net.sign(customer, checkout(customer, "SALE", 1))
		net.simulate(transaction)
		net.block(transaction)
	}},
	{"memory-3", stateDiffers, true, func(net *network) {
		owner, customer := net.openShop()
		net.try(owner, &types.MsgTransferShop{Owner: owner.address, ShopId: 1, NewOwner: customer.address}, listing(owner))
		net.restart()
		net.try(owner, listing(owner))
	}},
	{"panic-1", blockPanics, false, func(net *network) {
		owner, customer := net.openShop()
		net.send(owner, &types.MsgLeaveShop{Partner: owner.address, ShopId: 1})
		net.send(owner, auction(owner, 2*time.Second))
		net.send(customer, bid(customer, 100))
		net.emptyBlocks(2 + settlementBlocks)
	}},
	{"panic-2", blockPanics, false, func(net *network) {
		owner, _ := net.openShop()
		net.send(owner, listing(owner))
		net.try(owner, &types.MsgReprice{Owner: owner.address, ListingId: 1, NewPrice: sdk.NewCoin(sdk.DefaultBondDenom, largestAmount)})
		net.emptyBlocks(settlementBlocks)
	}},
}

// plainTransfers makes a node differ in every way, and sends nothing to the market.
func plainTransfers(net *network) {
	net.moveToZone(-5 * time.Hour)
	sender := net.accounts[0]
	transfer := &banktypes.MsgSend{FromAddress: sender.address, ToAddress: net.accounts[1].address, Amount: sdk.NewCoins(stake(1))}
	for round := range 4 * settlementBlocks {
		if round == 2*settlementBlocks {
			net.restart()
		}
		net.query("Shops", &types.QueryShopsRequest{})
		net.send(sender, transfer)
	}
	net.syncFromGenesis()
}

func expectSymptom(t *testing.T, seen, expected symptom) {
	t.Helper()
	if seen != expected {
		t.Fatalf("the symptom is %q, and should be %q", seen, expected)
	}
}

func TestBugs(t *testing.T) {
	for _, witness := range witnesses {
		t.Run(witness.bug+"/"+string(witness.symptom), func(t *testing.T) {
			expectSymptom(t, observe(t, witness.bug, false, witness.steps), witness.symptom)
		})
		t.Run(witness.bug+"/the sound module survives the same steps", func(t *testing.T) {
			expectSymptom(t, observe(t, "", false, witness.steps), noSymptom)
		})
		t.Run(witness.bug+"/plain transfers do not show it", func(t *testing.T) {
			expectSymptom(t, observe(t, witness.bug, false, plainTransfers), noSymptom)
		})
		if witness.needsDifference {
			t.Run(witness.bug+"/nodes that are alike do not show it", func(t *testing.T) {
				expectSymptom(t, observe(t, witness.bug, true, witness.steps), noSymptom)
			})
		}
	}
}
