package market

import (
	"context"

	"cosmossdk.io/collections"
	"example.org/exampled/x/market/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
)

// No transaction pays for this work, so a block takes at most this many entries of each queue. The others wait.
const maxEntriesPerBlock = 200

// BeginBlock ends the auctions and completes the orders whose time is over.
func (k Keeper) BeginBlock(ctx context.Context) error {
	if err := forEachDue(ctx, k.auctionQueue, k.endAuction); err != nil {
		return err
	}
	return forEachDue(ctx, k.orderQueue, k.completeOverdueOrder)
}

// EndBlock pays out the revenues and values the inventories, if the block has a settlement.
func (k Keeper) EndBlock(ctx context.Context) error {
	settles, err := k.IsSettlement(ctx)
	if err != nil || !settles {
		return err
	}
	revenues, err := k.PendingRevenues(ctx)
	if err != nil {
		return err
	}
	for _, revenue := range revenues {
		if err := k.payOut(ctx, revenue); err != nil {
			return err
		}
	}
	var shopIDs []uint64
	err = k.shopsToValue.Walk(ctx, nil, func(id uint64) (bool, error) {
		shopIDs = append(shopIDs, id)
		return len(shopIDs) == maxEntriesPerBlock, nil
	})
	if err != nil {
		return err
	}
	for _, id := range shopIDs {
		if err := k.valueInventory(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

func (k Keeper) IsSettlement(ctx context.Context) (bool, error) {
	params, err := k.Params.Get(ctx)
	if err != nil {
		return false, err
	}
	return sdk.UnwrapSDKContext(ctx).BlockHeight()%params.SettlementInterval == 0, nil
}

// PendingRevenues returns those that the next settlement pays out.
func (k Keeper) PendingRevenues(ctx context.Context) ([]types.Revenue, error) {
	var revenues []types.Revenue
	err := k.Revenues.Walk(ctx, nil, func(_ uint64, revenue types.Revenue) (bool, error) {
		revenues = append(revenues, revenue)
		return len(revenues) == maxEntriesPerBlock, nil
	})
	return revenues, err
}

// forEachDue calls handle with the ids whose deadline is before the second of this block.
func forEachDue(ctx context.Context, queue collections.KeySet[deadline], handle func(context.Context, uint64) error) error {
	var ids []uint64
	due := collections.NewPrefixUntilPairRange[int64, uint64](blockTime(ctx).Unix() - 1)
	err := queue.Walk(ctx, due, func(key deadline) (bool, error) {
		ids = append(ids, key.K2())
		return len(ids) == maxEntriesPerBlock, nil
	})
	if err != nil {
		return err
	}
	for _, id := range ids {
		if err := handle(ctx, id); err != nil {
			return err
		}
	}
	return nil
}
