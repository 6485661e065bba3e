package market

import (
	"context"
	"time"

	"cosmossdk.io/collections"
	"example.org/exampled/x/market/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
)

func (k Keeper) addAuction(ctx context.Context, auction types.Auction) error {
	if err := k.auctionQueue.Set(ctx, collections.Join(auction.EndsAt.Unix(), auction.Id)); err != nil {
		return err
	}
	return k.Auctions.Set(ctx, auction.Id, auction)
}

// highestBid returns nil if nobody has bid.
func (k Keeper) highestBid(ctx context.Context, auctionID uint64) (*types.Bid, error) {
	bid, err := findOr(ctx, k.Bids, auctionID, types.Bid{})
	if err != nil || bid.Bidder == "" {
		return nil, err
	}
	return &bid, nil
}

func (k Keeper) StartAuction(ctx context.Context, msg *types.MsgStartAuction) (*types.MsgStartAuctionResponse, error) {
	if err := validateText("title", msg.Title); err != nil {
		return nil, err
	}
	if err := validateAmount("reserve", msg.Reserve); err != nil {
		return nil, err
	}
	params, err := k.Params.Get(ctx)
	if err != nil {
		return nil, err
	}
	if msg.Duration < time.Second || msg.Duration > params.MaxAuctionDuration {
		return nil, ErrInvalid.Wrapf("duration must be from 1s to %s", params.MaxAuctionDuration)
	}
	if _, err := k.ownedShop(ctx, msg.Owner, msg.ShopId); err != nil {
		return nil, err
	}
	id, err := nextID(ctx, k.lastAuctionID)
	if err != nil {
		return nil, err
	}
	auction := types.Auction{Id: id, ShopId: msg.ShopId, Title: msg.Title, Reserve: msg.Reserve, EndsAt: blockTime(ctx).Add(msg.Duration)}
	if err := k.addAuction(ctx, auction); err != nil {
		return nil, err
	}
	return &types.MsgStartAuctionResponse{AuctionId: id}, emit(ctx, &types.EventAuctionStarted{AuctionId: id, ShopId: msg.ShopId})
}

func (k Keeper) PlaceBid(ctx context.Context, msg *types.MsgPlaceBid) (*types.MsgPlaceBidResponse, error) {
	if err := k.validateRecipient("bidder", msg.Bidder); err != nil {
		return nil, err
	}
	auction, err := find(ctx, k.Auctions, msg.AuctionId)
	if err != nil {
		return nil, err
	}
	if !auction.EndsAt.After(blockTime(ctx)) {
		return nil, ErrExpired.Wrapf("auction %d", auction.Id)
	}
	amount := sdk.Coin{Denom: auction.Reserve.Denom, Amount: msg.Amount}
	if err := validateAmount("amount", amount); err != nil {
		return nil, err
	}
	if amount.IsLT(auction.Reserve) {
		return nil, ErrBidTooLow.Wrapf("the reserve is %s", auction.Reserve)
	}
	if err := k.outbid(ctx, auction.Id, amount); err != nil {
		return nil, err
	}
	if err := k.escrow(ctx, msg.Bidder, amount); err != nil {
		return nil, err
	}
	return &types.MsgPlaceBidResponse{}, k.Bids.Set(ctx, auction.Id, types.Bid{AuctionId: auction.Id, Bidder: msg.Bidder, Amount: amount})
}

// outbid refunds the highest bid, if the amount is higher.
func (k Keeper) outbid(ctx context.Context, auctionID uint64, amount sdk.Coin) error {
	bid, err := k.highestBid(ctx, auctionID)
	if err != nil || bid == nil {
		return err
	}
	if amount.Amount.LTE(bid.Amount.Amount) {
		return ErrBidTooLow.Wrapf("the highest bid is %s", bid.Amount)
	}
	return k.release(ctx, bid.Bidder, bid.Amount)
}

func (k Keeper) endAuction(ctx context.Context, id uint64) error {
	auction, err := k.Auctions.Get(ctx, id)
	if err != nil {
		return err
	}
	bid, err := k.highestBid(ctx, id)
	if err != nil {
		return err
	}
	if bid != nil {
		if err := k.addRevenue(ctx, auction.ShopId, bid.Amount); err != nil {
			return err
		}
		if err := k.Bids.Remove(ctx, id); err != nil {
			return err
		}
	}
	if err := k.auctionQueue.Remove(ctx, collections.Join(auction.EndsAt.Unix(), id)); err != nil {
		return err
	}
	if err := k.Auctions.Remove(ctx, id); err != nil {
		return err
	}
	return emit(ctx, &types.EventAuctionEnded{AuctionId: id, Winner: bid.GetBidder()})
}
