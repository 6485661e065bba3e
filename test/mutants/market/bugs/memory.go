package bugs

import (
	"context"
	"sync"

	"cosmossdk.io/core/appmodule"
	"example.org/exampled/x/market"
	"example.org/exampled/x/market/types"
)

// withAuctionCache keeps the terms of an auction in memory from its first bid on. Only blocks use the cache, so all nodes have the same
// one until a node restarts. That node pays gas for the read at the next bid, and the others do not.
//
// Source: issue 1106 of Dymension, where a cache in x/dymns saved some nodes reads, and so gas.
func withAuctionCache(in market.Inputs) appmodule.AppModule {
	prefix := market.NewAppModule(in).Keeper.Auctions.GetPrefix()
	in.Stores = &tableCache{KVStoreService: in.Stores, prefix: prefix, isUsed: isInBlock}
	return market.NewAppModule(in)
}

// voucherCache keeps vouchers in memory until the end of the block, so a restart does no harm. But queries and simulations fill it too.
// The node that served one pays less gas if the next block uses that voucher.
//
// Source: pull request 9332 of Osmosis, which stopped x/poolmanager from filling its cache outside of blocks.
type voucherCache struct {
	market.AppModule
	cache *tableCache
}

func withVoucherCache(in market.Inputs) appmodule.AppModule {
	prefix := market.NewAppModule(in).Keeper.Vouchers.GetPrefix()
	cache := &tableCache{KVStoreService: in.Stores, prefix: prefix, isUsed: func(context.Context) bool { return true }}
	in.Stores = cache
	return voucherCache{market.NewAppModule(in), cache}
}

func (m voucherCache) EndBlock(ctx context.Context) error {
	m.cache.entries.Clear()
	return m.AppModule.EndBlock(ctx)
}

// ownersInMemory remembers to whom a block transferred a shop, and refuses anybody else. If a later message of the transaction fails,
// the store goes back and the memory does not. All nodes then refuse the true owner, until one of them restarts.
//
// Source: issue 5965 of the Cosmos SDK, where the map of x/capability kept what a failed transaction had written.
type ownersInMemory struct {
	market.Keeper
	owners *sync.Map
}

func withOwnersInMemory(in market.Inputs) appmodule.AppModule {
	module := market.NewAppModule(in)
	module.Messages = ownersInMemory{module.Keeper, &sync.Map{}}
	return module
}

// checkOwner runs after the sound handler, whose error it gets. So the memory saves no gas, and matters only where it is wrong.
func (k ownersInMemory) checkOwner(err error, owner string, shopID uint64) error {
	if remembered, isKnown := k.owners.Load(shopID); err == nil && isKnown && remembered != owner {
		return market.ErrNotAllowed.Wrapf("%s does not own shop %d", owner, shopID)
	}
	return err
}

func (k ownersInMemory) TransferShop(ctx context.Context, msg *types.MsgTransferShop) (*types.MsgTransferShopResponse, error) {
	response, err := k.Keeper.TransferShop(ctx, msg)
	err = k.checkOwner(err, msg.Owner, msg.ShopId)
	if err == nil && isInBlock(ctx) {
		k.owners.Store(msg.ShopId, msg.NewOwner)
	}
	return response, err
}

func (k ownersInMemory) UpdatePartners(ctx context.Context, msg *types.MsgUpdatePartners) (*types.MsgUpdatePartnersResponse, error) {
	response, err := k.Keeper.UpdatePartners(ctx, msg)
	return response, k.checkOwner(err, msg.Owner, msg.ShopId)
}

func (k ownersInMemory) CreateListing(ctx context.Context, msg *types.MsgCreateListing) (*types.MsgCreateListingResponse, error) {
	response, err := k.Keeper.CreateListing(ctx, msg)
	return response, k.checkOwner(err, msg.Owner, msg.ShopId)
}

func (k ownersInMemory) IssueVoucher(ctx context.Context, msg *types.MsgIssueVoucher) (*types.MsgIssueVoucherResponse, error) {
	response, err := k.Keeper.IssueVoucher(ctx, msg)
	return response, k.checkOwner(err, msg.Owner, msg.ShopId)
}

func (k ownersInMemory) StartAuction(ctx context.Context, msg *types.MsgStartAuction) (*types.MsgStartAuctionResponse, error) {
	response, err := k.Keeper.StartAuction(ctx, msg)
	return response, k.checkOwner(err, msg.Owner, msg.ShopId)
}
