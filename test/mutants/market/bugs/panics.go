package bugs

import (
	"context"

	"cosmossdk.io/core/appmodule"
	"example.org/exampled/x/market"
	"example.org/exampled/x/market/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
)

// ratePerWeight logs what each unit of weight earns in a settlement. No message can set an empty list of partners, but the last one can
// leave, and the shop's next revenue is then divided by zero.
//
// Source: the Cosmos SDK's advisory ASA-2025-003, where x/group divided by a total weight of zero at the end of a block.
type ratePerWeight struct{ market.AppModule }

func withRatePerWeight(in market.Inputs) appmodule.AppModule {
	return ratePerWeight{market.NewAppModule(in)}
}

func (m ratePerWeight) EndBlock(ctx context.Context) error {
	settles, err := m.Keeper.IsSettlement(ctx)
	if err != nil || !settles {
		return err
	}
	revenues, err := m.Keeper.PendingRevenues(ctx)
	if err != nil {
		return err
	}
	for _, revenue := range revenues {
		shop, err := m.Keeper.Shops.Get(ctx, revenue.ShopId)
		if err != nil {
			return err
		}
		for _, coin := range revenue.Amount {
			rate := coin.Amount.Quo(market.TotalWeight(shop.Partners))
			sdk.UnwrapSDKContext(ctx).Logger().Debug("paying out", "shop", shop.Id, "denom", coin.Denom, "per_weight", rate)
		}
	}
	return m.AppModule.EndBlock(ctx)
}

// unboundedReprice accepts any valid coin, although a new listing has a bound on its price. Nobody needs to own what a seller asks, and
// the next settlement overflows when it multiplies the price by the stock.
//
// Source: the Cosmos SDK's advisory GHSA-p22h-3m2v-cmgh, where x/distribution accepted an amount that later overflowed and halted the chain.
type unboundedReprice struct{ market.Keeper }

func withUnboundedReprice(in market.Inputs) appmodule.AppModule {
	module := market.NewAppModule(in)
	module.Messages = unboundedReprice{module.Keeper}
	return module
}

func (k unboundedReprice) Reprice(ctx context.Context, msg *types.MsgReprice) (*types.MsgRepriceResponse, error) {
	if !msg.NewPrice.IsValid() || msg.NewPrice.IsZero() {
		return nil, market.ErrInvalid.Wrap("new_price must be a positive coin")
	}
	return &types.MsgRepriceResponse{}, k.SetPrice(ctx, msg.Owner, msg.ListingId, msg.NewPrice)
}
