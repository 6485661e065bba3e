package bugs

import (
	"context"
	"time"

	"cosmossdk.io/core/appmodule"
	"example.org/exampled/x/market"
	"example.org/exampled/x/market/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
)

// cartInMapOrder checks the stock of a cart in the order of a map, and returns at the first error. A cart that succeeds costs the same
// gas in any order. One with a good line and a bad line does not, and the gas is part of the hash of the results.
//
// Source: THORChain's halt of November 2021, where a loop over a map met its error at another entry on each node.
type cartInMapOrder struct{ market.Keeper }

func withCartInMapOrder(in market.Inputs) appmodule.AppModule {
	module := market.NewAppModule(in)
	module.Messages = cartInMapOrder{module.Keeper}
	return module
}

func (k cartInMapOrder) Checkout(ctx context.Context, msg *types.MsgCheckout) (*types.MsgCheckoutResponse, error) {
	wanted := map[uint64]uint64{}
	for _, item := range msg.Items {
		wanted[item.ListingId] += uint64(item.Quantity)
	}
	for id, quantity := range wanted {
		listing, err := k.Listings.Get(ctx, id)
		if err != nil {
			return nil, market.ErrNotFound.Wrapf("listings have no entry %d", id)
		}
		if listing.Stock < quantity {
			return nil, market.ErrOutOfStock.Wrapf("listing %d has %d left", id, listing.Stock)
		}
	}
	return k.Keeper.Checkout(ctx, msg)
}

// wallClock compares the expiry of a new voucher with the node's clock. A node that executes the block after that time refuses what the
// others accepted.
//
// Source: the Cosmos SDK's advisory Jackfruit (CVE-2021-41135), where x/authz checked the expiry of a grant in that way.
type wallClock struct{ market.Keeper }

func withWallClock(in market.Inputs) appmodule.AppModule {
	module := market.NewAppModule(in)
	module.Messages = wallClock{module.Keeper}
	return module
}

func (k wallClock) IssueVoucher(ctx context.Context, msg *types.MsgIssueVoucher) (*types.MsgIssueVoucherResponse, error) {
	if !msg.ExpiresAt.After(time.Now()) {
		return nil, market.ErrExpired.Wrap("expires_at must be in the future")
	}
	return k.Keeper.IssueVoucher(ctx, msg)
}

// localDays counts a confirmed order in the day that began at the node's local midnight. It takes the time from the block, but
// time.Unix returns it in the local zone.
//
// Sources: pull request 310 of Starname (iov-one/iovns), where validators in different zones made different genesis files, and pull
// request 303 of Chain33 (33cn/plugin), where they computed different state hashes. Chain33 is not built on the Cosmos SDK.
type localDays struct{ market.Keeper }

func withLocalDays(in market.Inputs) appmodule.AppModule {
	module := market.NewAppModule(in)
	module.Messages = localDays{module.Keeper}
	return module
}

func (k localDays) ConfirmOrder(ctx context.Context, msg *types.MsgConfirmOrder) (*types.MsgConfirmOrderResponse, error) {
	order, err := k.OrderOf(ctx, msg.Buyer, msg.OrderId)
	if err != nil {
		return nil, err
	}
	now := time.Unix(sdk.UnwrapSDKContext(ctx).BlockTime().Unix(), 0)
	midnight := time.Date(now.Year(), now.Month(), now.Day(), 0, 0, 0, 0, now.Location())
	return &types.MsgConfirmOrderResponse{}, k.CompleteOrder(ctx, order, midnight)
}
