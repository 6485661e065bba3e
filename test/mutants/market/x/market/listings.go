package market

import (
	"context"

	"cosmossdk.io/collections"
	"example.org/exampled/x/market/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
)

func (k Keeper) setListing(ctx context.Context, listing types.Listing) error {
	if err := k.shopsToValue.Set(ctx, listing.ShopId); err != nil {
		return err
	}
	if err := k.listingsByShop.Set(ctx, collections.Join(listing.ShopId, listing.Id)); err != nil {
		return err
	}
	return k.Listings.Set(ctx, listing.Id, listing)
}

func (k Keeper) removeListing(ctx context.Context, listing types.Listing) error {
	if err := k.shopsToValue.Set(ctx, listing.ShopId); err != nil {
		return err
	}
	if err := k.listingsByShop.Remove(ctx, collections.Join(listing.ShopId, listing.Id)); err != nil {
		return err
	}
	return k.Listings.Remove(ctx, listing.Id)
}

func (k Keeper) listingIDs(ctx context.Context, shopID uint64) ([]uint64, error) {
	var ids []uint64
	ofShop := collections.NewPrefixedPairRange[uint64, uint64](shopID)
	err := k.listingsByShop.Walk(ctx, ofShop, func(key collections.Pair[uint64, uint64]) (bool, error) {
		ids = append(ids, key.K2())
		return false, nil
	})
	return ids, err
}

// ownedListing returns a listing if its shop belongs to that owner.
func (k Keeper) ownedListing(ctx context.Context, owner string, id uint64) (types.Listing, error) {
	listing, err := find(ctx, k.Listings, id)
	if err != nil {
		return listing, err
	}
	_, err = k.ownedShop(ctx, owner, listing.ShopId)
	return listing, err
}

func validateListing(msg *types.MsgCreateListing) error {
	if err := validateText("title", msg.Title); err != nil {
		return err
	}
	if err := validateAmount("price", msg.Price); err != nil {
		return err
	}
	if msg.Stock == 0 {
		return ErrInvalid.Wrap("stock must be positive")
	}
	for _, tag := range msg.Tags {
		if err := validateText("tag", tag); err != nil {
			return err
		}
	}
	return validateLength("tags", len(msg.Tags), 0)
}

func (k Keeper) CreateListing(ctx context.Context, msg *types.MsgCreateListing) (*types.MsgCreateListingResponse, error) {
	if err := validateListing(msg); err != nil {
		return nil, err
	}
	if _, err := k.ownedShop(ctx, msg.Owner, msg.ShopId); err != nil {
		return nil, err
	}
	others, err := k.listingIDs(ctx, msg.ShopId)
	if err != nil {
		return nil, err
	}
	if len(others) >= maxListingsPerShop {
		return nil, ErrNotAllowed.Wrapf("shop %d already has %d listings", msg.ShopId, maxListingsPerShop)
	}
	id, err := nextID(ctx, k.lastListingID)
	if err != nil {
		return nil, err
	}
	listing := types.Listing{Id: id, ShopId: msg.ShopId, Title: msg.Title, Price: msg.Price, Stock: msg.Stock, Tags: msg.Tags}
	if err := k.setListing(ctx, listing); err != nil {
		return nil, err
	}
	event := &types.EventListed{ListingId: id, ShopId: msg.ShopId, Price: msg.Price.String()}
	return &types.MsgCreateListingResponse{ListingId: id}, emit(ctx, event)
}

func (k Keeper) Reprice(ctx context.Context, msg *types.MsgReprice) (*types.MsgRepriceResponse, error) {
	if err := validateAmount("new_price", msg.NewPrice); err != nil {
		return nil, err
	}
	return &types.MsgRepriceResponse{}, k.SetPrice(ctx, msg.Owner, msg.ListingId, msg.NewPrice)
}

func (k Keeper) SetPrice(ctx context.Context, owner string, listingID uint64, price sdk.Coin) error {
	listing, err := k.ownedListing(ctx, owner, listingID)
	if err != nil {
		return err
	}
	listing.Price = price
	if err := k.setListing(ctx, listing); err != nil {
		return err
	}
	return emit(ctx, &types.EventListed{ListingId: listing.Id, ShopId: listing.ShopId, Price: price.String()})
}

func (k Keeper) Delist(ctx context.Context, msg *types.MsgDelist) (*types.MsgDelistResponse, error) {
	if err := validateLength("listing_ids", len(msg.ListingIds), 1); err != nil {
		return nil, err
	}
	for _, id := range msg.ListingIds {
		listing, err := k.ownedListing(ctx, msg.Owner, id)
		if err != nil {
			return nil, err
		}
		if err := k.removeListing(ctx, listing); err != nil {
			return nil, err
		}
	}
	return &types.MsgDelistResponse{}, nil
}
