package main

import (
	"math/big"
	"math/rand"
	"strings"
	"time"

	"cosmossdk.io/math"
	"example.org/exampled/x/market"
	"example.org/exampled/x/market/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
)

// A dice draws messages for the sound module. Most values make sense, and the others are at the edges.
type dice struct {
	*rand.Rand
	net *network
	// The state tells which ids exist.
	state types.GenesisState
}

func oneOf[V any](d dice, values ...V) V {
	return values[d.Intn(len(values))]
}

func usually[V any](d dice, usual V, others ...V) V {
	if d.Intn(8) > 0 {
		return usual
	}
	return oneOf(d, others...)
}

func several[V any](d dice, draw func() V) []V {
	values := make([]V, usually(d, 1+d.Intn(2), 0, 4, 17))
	for index := range values {
		values[index] = draw()
	}
	return values
}

// id prefers the newest.
func (d dice) id(last uint64) uint64 {
	return usually(d, last-min(last, uint64(d.Intn(3))), 0, 1, last+1, 1<<64-1)
}

func (d dice) address() string {
	user := oneOf(d, d.net.accounts...).address
	return usually(d, user, "", strings.ToUpper(user), authtypes.NewModuleAddress(oneOf(d, "gov", "nft", market.ModuleName)).String())
}

func (d dice) text() string {
	return usually(d, oneOf(d, "a", "b", "c"), "", "\x00", strings.Repeat("x", 129))
}

func (d dice) amount() math.Int {
	largestPrice := math.NewIntFromBigInt(new(big.Int).Rsh(largestAmount.BigInt(), 128))
	return usually(d, math.NewInt(1+d.Int63n(10_000)), math.ZeroInt(), math.OneInt(), math.NewInt(-1), largestPrice, largestAmount)
}

func (d dice) coin() sdk.Coin {
	return sdk.Coin{Denom: usually(d, sdk.DefaultBondDenom, "token", "unknown", ""), Amount: d.amount()}
}

func (d dice) fraction() math.LegacyDec {
	return usually(d, math.LegacyNewDecWithPrec(d.Int63n(101), 2), math.LegacyOneDec(), math.LegacyNewDec(-1), math.LegacyNewDec(2))
}

func (d dice) duration() time.Duration {
	return usually(d, time.Duration(1+d.Intn(30))*time.Second, 0, -time.Second, 1<<63-1)
}

func (d dice) partner() types.Partner {
	return types.Partner{Address: d.address(), Weight: usually(d, uint32(1+d.Intn(9)), 0, 1<<32-1)}
}

func (d dice) item() types.Item {
	return types.Item{ListingId: d.id(d.state.LastListingId), Quantity: usually(d, uint32(1+d.Intn(3)), 0, 1<<32-1)}
}

// messages returns one of each type, signed by the sender.
func (d dice) messages(sender string) []sdk.Msg {
	shop := d.id(d.state.LastShopId)
	listing := func() uint64 { return d.id(d.state.LastListingId) }
	order := d.id(d.state.LastOrderId)
	stock := usually(d, uint64(1+d.Intn(100)), 0, 1<<64-1)
	expiresAt := oneOf(d, d.net.now, time.Now()).Add(d.duration())
	return []sdk.Msg{
		&types.MsgCreateShop{Owner: sender, Name: d.text(), Category: types.Category(d.Intn(5)), Partners: several(d, d.partner)},
		&types.MsgTransferShop{Owner: sender, ShopId: shop, NewOwner: d.address()},
		&types.MsgUpdatePartners{Owner: sender, ShopId: shop, Partners: several(d, d.partner)},
		&types.MsgLeaveShop{Partner: sender, ShopId: shop},
		&types.MsgCreateListing{Owner: sender, ShopId: shop, Title: d.text(), Price: d.coin(), Stock: stock, Tags: several(d, d.text)},
		&types.MsgReprice{Owner: sender, ListingId: listing(), NewPrice: d.coin()},
		&types.MsgDelist{Owner: sender, ListingIds: several(d, listing)},
		&types.MsgIssueVoucher{Owner: sender, ShopId: shop, Code: d.text(), Discount: d.fraction(), ExpiresAt: expiresAt},
		&types.MsgCheckout{Buyer: sender, Items: several(d, d.item), VoucherCode: oneOf(d, "", d.text())},
		&types.MsgConfirmOrder{Buyer: sender, OrderId: order},
		&types.MsgRefundOrder{Seller: sender, Id: order},
		&types.MsgStartAuction{Owner: sender, ShopId: shop, Title: d.text(), Reserve: d.coin(), Duration: d.duration()},
		&types.MsgPlaceBid{Bidder: sender, AuctionId: d.id(d.state.LastAuctionId), Amount: d.amount()},
	}
}
