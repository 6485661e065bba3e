package market

import (
	"context"
	"encoding/json"

	"cosmossdk.io/collections"
	"example.org/exampled/x/market/types"
	"github.com/cosmos/cosmos-sdk/client"
	"github.com/cosmos/cosmos-sdk/codec"
	sdk "github.com/cosmos/cosmos-sdk/types"
)

func (AppModule) DefaultGenesis(cdc codec.JSONCodec) json.RawMessage {
	return cdc.MustMarshalJSON(&types.GenesisState{Params: DefaultParams()})
}

// ValidateGenesis checks the parameters. The tables are empty or come from an export.
func (AppModule) ValidateGenesis(cdc codec.JSONCodec, _ client.TxEncodingConfig, text json.RawMessage) error {
	var state types.GenesisState
	if err := cdc.UnmarshalJSON(text, &state); err != nil {
		return err
	}
	return validateParams(state.Params)
}

func (m AppModule) InitGenesis(ctx sdk.Context, cdc codec.JSONCodec, text json.RawMessage) {
	var state types.GenesisState
	cdc.MustUnmarshalJSON(text, &state)
	k := m.Keeper
	// This creates the account if the genesis lacks it.
	k.accounts.GetModuleAccount(ctx, ModuleName)
	must(validateParams(state.Params))
	must(k.Params.Set(ctx, state.Params))
	for _, shop := range state.Shops {
		must(k.Shops.Set(ctx, shop.Id, shop))
		must(k.shopsToValue.Set(ctx, shop.Id))
	}
	for _, listing := range state.Listings {
		must(k.setListing(ctx, listing))
	}
	for _, voucher := range state.Vouchers {
		must(k.Vouchers.Set(ctx, voucher.Code, voucher))
	}
	for _, order := range state.Orders {
		must(k.addOrder(ctx, order))
	}
	for _, auction := range state.Auctions {
		must(k.addAuction(ctx, auction))
	}
	for _, bid := range state.Bids {
		must(k.Bids.Set(ctx, bid.AuctionId, bid))
	}
	for _, revenue := range state.Revenues {
		must(k.Revenues.Set(ctx, revenue.ShopId, revenue))
	}
	for _, sales := range state.Sales {
		must(k.Sales.Set(ctx, collections.Join(sales.ShopId, sales.Day.Unix()), sales))
	}
	must(k.lastShopID.Set(ctx, state.LastShopId))
	must(k.lastListingID.Set(ctx, state.LastListingId))
	must(k.lastOrderID.Set(ctx, state.LastOrderId))
	must(k.lastAuctionID.Set(ctx, state.LastAuctionId))
}

func (m AppModule) ExportGenesis(ctx sdk.Context, cdc codec.JSONCodec) json.RawMessage {
	k := m.Keeper
	return cdc.MustMarshalJSON(&types.GenesisState{
		Params:        mustGet(k.Params.Get(ctx)),
		Shops:         allValues(ctx, k.Shops),
		Listings:      allValues(ctx, k.Listings),
		Vouchers:      allValues(ctx, k.Vouchers),
		Orders:        allValues(ctx, k.Orders),
		Auctions:      allValues(ctx, k.Auctions),
		Bids:          allValues(ctx, k.Bids),
		Revenues:      allValues(ctx, k.Revenues),
		Sales:         allValues(ctx, k.Sales),
		LastShopId:    mustGet(k.lastShopID.Peek(ctx)),
		LastListingId: mustGet(k.lastListingID.Peek(ctx)),
		LastOrderId:   mustGet(k.lastOrderID.Peek(ctx)),
		LastAuctionId: mustGet(k.lastAuctionID.Peek(ctx)),
	})
}

func allValues[K, V any](ctx context.Context, table collections.Map[K, V]) []V {
	iterator := mustGet(table.Iterate(ctx, nil))
	return mustGet(iterator.Values())
}

// must panics, because the SDK's methods for a genesis cannot return an error.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

func mustGet[V any](value V, err error) V {
	must(err)
	return value
}
