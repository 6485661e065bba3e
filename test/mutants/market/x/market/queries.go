package market

import (
	"context"

	"cosmossdk.io/collections"
	"example.org/exampled/x/market/types"
	"github.com/cosmos/cosmos-sdk/types/query"
)

type queryServer struct{ keeper Keeper }

func valueOf[K, V any](_ K, value V) (V, error) { return value, nil }

func (q queryServer) Params(ctx context.Context, _ *types.QueryParamsRequest) (*types.QueryParamsResponse, error) {
	params, err := q.keeper.Params.Get(ctx)
	return &types.QueryParamsResponse{Params: params}, err
}

func (q queryServer) Shop(ctx context.Context, request *types.QueryShopRequest) (*types.QueryShopResponse, error) {
	shop, err := find(ctx, q.keeper.Shops, request.Id)
	return &types.QueryShopResponse{Shop: shop}, err
}

func (q queryServer) Shops(ctx context.Context, request *types.QueryShopsRequest) (*types.QueryShopsResponse, error) {
	shops, page, err := query.CollectionPaginate(ctx, q.keeper.Shops, request.Pagination, valueOf[uint64, types.Shop])
	return &types.QueryShopsResponse{Shops: shops, Pagination: page}, err
}

func (q queryServer) Listings(ctx context.Context, request *types.QueryListingsRequest) (*types.QueryListingsResponse, error) {
	read := func(key collections.Pair[uint64, uint64], _ collections.NoValue) (types.Listing, error) {
		return q.keeper.Listings.Get(ctx, key.K2())
	}
	ofShop := query.WithCollectionPaginationPairPrefix[uint64, uint64](request.ShopId)
	listings, page, err := query.CollectionPaginate(ctx, q.keeper.listingsByShop, request.Pagination, read, ofShop)
	return &types.QueryListingsResponse{Listings: listings, Pagination: page}, err
}

func (q queryServer) Sales(ctx context.Context, request *types.QuerySalesRequest) (*types.QuerySalesResponse, error) {
	read := valueOf[collections.Pair[uint64, int64], types.DailySales]
	ofShop := query.WithCollectionPaginationPairPrefix[uint64, int64](request.ShopId)
	days, page, err := query.CollectionPaginate(ctx, q.keeper.Sales, request.Pagination, read, ofShop)
	return &types.QuerySalesResponse{Days: days, Pagination: page}, err
}

func (q queryServer) Quote(ctx context.Context, request *types.QueryQuoteRequest) (*types.QueryQuoteResponse, error) {
	voucher, err := q.keeper.validVoucher(ctx, request.VoucherCode)
	if err != nil {
		return nil, err
	}
	listing, err := find(ctx, q.keeper.Listings, request.ListingId)
	if err != nil {
		return nil, err
	}
	return &types.QueryQuoteResponse{Total: totalPrice(listing, request.Quantity, voucher)}, nil
}

func (q queryServer) Orders(ctx context.Context, request *types.QueryOrdersRequest) (*types.QueryOrdersResponse, error) {
	matches := func(_ uint64, order types.Order) (bool, error) {
		return request.Buyer == "" || order.Buyer == request.Buyer, nil
	}
	orders, page, err := query.CollectionFilteredPaginate(ctx, q.keeper.Orders, request.Pagination, matches, valueOf[uint64, types.Order])
	return &types.QueryOrdersResponse{Orders: orders, Pagination: page}, err
}

func (q queryServer) Auction(ctx context.Context, request *types.QueryAuctionRequest) (*types.QueryAuctionResponse, error) {
	auction, err := find(ctx, q.keeper.Auctions, request.AuctionId)
	if err != nil {
		return nil, err
	}
	bid, err := q.keeper.highestBid(ctx, auction.Id)
	return &types.QueryAuctionResponse{Auction: auction, HighestBid: bid}, err
}

func (q queryServer) Auctions(ctx context.Context, request *types.QueryAuctionsRequest) (*types.QueryAuctionsResponse, error) {
	auctions, page, err := query.CollectionPaginate(ctx, q.keeper.Auctions, request.Pagination, valueOf[uint64, types.Auction])
	return &types.QueryAuctionsResponse{Auctions: auctions, Pagination: page}, err
}
