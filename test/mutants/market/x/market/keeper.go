// Package market is a module for shops that sell listed goods or auction them, and share their revenue among partners.
package market

import (
	"context"
	"errors"
	"time"

	"cosmossdk.io/collections"
	"cosmossdk.io/core/store"
	"example.org/exampled/x/market/types"
	"github.com/cosmos/cosmos-sdk/codec"
	sdk "github.com/cosmos/cosmos-sdk/types"
	authkeeper "github.com/cosmos/cosmos-sdk/x/auth/keeper"
	bankkeeper "github.com/cosmos/cosmos-sdk/x/bank/keeper"
	"github.com/cosmos/gogoproto/proto"
)

const ModuleName = "market"

// deadline is the key of a queue: a Unix time in seconds, and the id of what ends then.
type deadline = collections.Pair[int64, uint64]

type Keeper struct {
	accounts authkeeper.AccountKeeper
	bank     bankkeeper.Keeper

	Params   collections.Item[types.Params]
	Shops    collections.Map[uint64, types.Shop]
	Listings collections.Map[uint64, types.Listing]
	Vouchers collections.Map[string, types.Voucher]
	Orders   collections.Map[uint64, types.Order]
	Auctions collections.Map[uint64, types.Auction]
	Bids     collections.Map[uint64, types.Bid]
	Revenues collections.Map[uint64, types.Revenue]
	Sales    collections.Map[collections.Pair[uint64, int64], types.DailySales]

	listingsByShop collections.KeySet[collections.Pair[uint64, uint64]]
	orderQueue     collections.KeySet[deadline]
	auctionQueue   collections.KeySet[deadline]
	// These shops have changed their listings since the last settlement.
	shopsToValue collections.KeySet[uint64]

	lastShopID    collections.Sequence
	lastListingID collections.Sequence
	lastOrderID   collections.Sequence
	lastAuctionID collections.Sequence
}

func NewKeeper(cdc codec.Codec, stores store.KVStoreService, accounts authkeeper.AccountKeeper, bank bankkeeper.Keeper) Keeper {
	schema := collections.NewSchemaBuilder(stores)
	at := collections.NewPrefix[int]
	id := collections.Uint64Key
	shopAndDay := collections.PairKeyCodec(id, collections.Int64Key)
	timeAndID := collections.PairKeyCodec(collections.Int64Key, id)
	keeper := Keeper{
		accounts: accounts,
		bank:     bank,

		Params:   collections.NewItem(schema, at(0), "params", codec.CollValue[types.Params](cdc)),
		Shops:    collections.NewMap(schema, at(1), "shops", id, codec.CollValue[types.Shop](cdc)),
		Listings: collections.NewMap(schema, at(2), "listings", id, codec.CollValue[types.Listing](cdc)),
		Vouchers: collections.NewMap(schema, at(3), "vouchers", collections.StringKey, codec.CollValue[types.Voucher](cdc)),
		Orders:   collections.NewMap(schema, at(4), "orders", id, codec.CollValue[types.Order](cdc)),
		Auctions: collections.NewMap(schema, at(5), "auctions", id, codec.CollValue[types.Auction](cdc)),
		Bids:     collections.NewMap(schema, at(6), "bids", id, codec.CollValue[types.Bid](cdc)),
		Revenues: collections.NewMap(schema, at(7), "revenues", id, codec.CollValue[types.Revenue](cdc)),
		Sales:    collections.NewMap(schema, at(8), "sales", shopAndDay, codec.CollValue[types.DailySales](cdc)),

		listingsByShop: collections.NewKeySet(schema, at(9), "listings_by_shop", collections.PairKeyCodec(id, id)),
		orderQueue:     collections.NewKeySet(schema, at(10), "order_queue", timeAndID),
		auctionQueue:   collections.NewKeySet(schema, at(11), "auction_queue", timeAndID),
		shopsToValue:   collections.NewKeySet(schema, at(12), "shops_to_value", id),

		lastShopID:    collections.NewSequence(schema, at(13), "last_shop_id"),
		lastListingID: collections.NewSequence(schema, at(14), "last_listing_id"),
		lastOrderID:   collections.NewSequence(schema, at(15), "last_order_id"),
		lastAuctionID: collections.NewSequence(schema, at(16), "last_auction_id"),
	}
	if _, err := schema.Build(); err != nil {
		panic(err)
	}
	return keeper
}

// find returns an entry of a table, or ErrNotFound.
func find[K, V any](ctx context.Context, table collections.Map[K, V], key K) (V, error) {
	value, err := table.Get(ctx, key)
	if errors.Is(err, collections.ErrNotFound) {
		return value, ErrNotFound.Wrapf("%s have no entry %v", table.GetName(), key)
	}
	return value, err
}

// findOr returns an entry of a table, or the fallback if there is none.
func findOr[K, V any](ctx context.Context, table collections.Map[K, V], key K, fallback V) (V, error) {
	value, err := table.Get(ctx, key)
	if errors.Is(err, collections.ErrNotFound) {
		return fallback, nil
	}
	return value, err
}

// nextID returns a new id. The first is 1.
func nextID(ctx context.Context, last collections.Sequence) (uint64, error) {
	id, err := last.Next(ctx)
	return id + 1, err
}

// escrow moves a coin from an account to the module.
func (k Keeper) escrow(ctx context.Context, payer string, coin sdk.Coin) error {
	address, err := k.accounts.AddressCodec().StringToBytes(payer)
	if err != nil {
		return err
	}
	return k.bank.SendCoinsFromAccountToModule(ctx, address, ModuleName, sdk.NewCoins(coin))
}

// release moves coins from the module to an account.
func (k Keeper) release(ctx context.Context, recipient string, coins ...sdk.Coin) error {
	address, err := k.accounts.AddressCodec().StringToBytes(recipient)
	if err != nil {
		return err
	}
	return k.bank.SendCoinsFromModuleToAccount(ctx, ModuleName, address, sdk.NewCoins(coins...))
}

func blockTime(ctx context.Context) time.Time {
	return sdk.UnwrapSDKContext(ctx).BlockTime()
}

func emit(ctx context.Context, event proto.Message) error {
	return sdk.UnwrapSDKContext(ctx).EventManager().EmitTypedEvent(event)
}
