package market

import (
	"context"

	"cosmossdk.io/math"
	"example.org/exampled/x/market/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
)

func (k Keeper) addRevenue(ctx context.Context, shopID uint64, coin sdk.Coin) error {
	revenue, err := findOr(ctx, k.Revenues, shopID, types.Revenue{ShopId: shopID})
	if err != nil {
		return err
	}
	revenue.Amount = revenue.Amount.Add(coin)
	return k.Revenues.Set(ctx, shopID, revenue)
}

func TotalWeight(partners []types.Partner) math.Int {
	total := math.ZeroInt()
	for _, partner := range partners {
		total = total.AddRaw(int64(partner.Weight))
	}
	return total
}

// fractionOf returns that fraction of each coin, rounded down.
func fractionOf(coins sdk.Coins, numerator, denominator math.Int) sdk.Coins {
	var part sdk.Coins
	for _, coin := range coins {
		part = part.Add(sdk.NewCoin(coin.Denom, coin.Amount.Mul(numerator).Quo(denominator)))
	}
	return part
}

// payOut takes the fee, and pays each partner. The owner gets what is left.
func (k Keeper) payOut(ctx context.Context, revenue types.Revenue) error {
	params, err := k.Params.Get(ctx)
	if err != nil {
		return err
	}
	shop, err := k.Shops.Get(ctx, revenue.ShopId)
	if err != nil {
		return err
	}
	fee, _ := sdk.NewDecCoinsFromCoins(revenue.Amount...).MulDecTruncate(params.FeeRate).TruncateDecimal()
	if err := k.bank.SendCoinsFromModuleToModule(ctx, ModuleName, authtypes.FeeCollectorName, fee); err != nil {
		return err
	}
	net := revenue.Amount.Sub(fee...)
	left := net
	for _, partner := range shop.Partners {
		share := fractionOf(net, math.NewInt(int64(partner.Weight)), TotalWeight(shop.Partners))
		if err := k.release(ctx, partner.Address, share...); err != nil {
			return err
		}
		left = left.Sub(share...)
	}
	if err := k.release(ctx, shop.Owner, left...); err != nil {
		return err
	}
	if err := k.Revenues.Remove(ctx, shop.Id); err != nil {
		return err
	}
	return emit(ctx, &types.EventPayout{ShopId: shop.Id, Amount: net.String()})
}

func (k Keeper) valueInventory(ctx context.Context, shopID uint64) error {
	shop, err := k.Shops.Get(ctx, shopID)
	if err != nil {
		return err
	}
	ids, err := k.listingIDs(ctx, shopID)
	if err != nil {
		return err
	}
	shop.InventoryValue = nil
	for _, id := range ids {
		listing, err := k.Listings.Get(ctx, id)
		if err != nil {
			return err
		}
		value := listing.Price.Amount.Mul(math.NewIntFromUint64(listing.Stock))
		shop.InventoryValue = shop.InventoryValue.Add(sdk.NewCoin(listing.Price.Denom, value))
	}
	if err := k.shopsToValue.Remove(ctx, shopID); err != nil {
		return err
	}
	return k.Shops.Set(ctx, shopID, shop)
}
