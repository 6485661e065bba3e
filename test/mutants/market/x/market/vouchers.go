package market

import (
	"context"

	"cosmossdk.io/math"
	"example.org/exampled/x/market/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
)

func (k Keeper) IssueVoucher(ctx context.Context, msg *types.MsgIssueVoucher) (*types.MsgIssueVoucherResponse, error) {
	if err := validateText("code", msg.Code); err != nil {
		return nil, err
	}
	if err := validateFraction("discount", msg.Discount); err != nil {
		return nil, err
	}
	if !msg.ExpiresAt.After(blockTime(ctx)) {
		return nil, ErrExpired.Wrap("expires_at must be in the future")
	}
	if _, err := k.ownedShop(ctx, msg.Owner, msg.ShopId); err != nil {
		return nil, err
	}
	earlier, err := findOr(ctx, k.Vouchers, msg.Code, types.Voucher{})
	if err != nil {
		return nil, err
	}
	if earlier.ShopId != msg.ShopId && earlier.ExpiresAt.After(blockTime(ctx)) {
		return nil, ErrNotAllowed.Wrapf("shop %d uses the code %q", earlier.ShopId, msg.Code)
	}
	voucher := types.Voucher{Code: msg.Code, ShopId: msg.ShopId, Discount: msg.Discount, ExpiresAt: msg.ExpiresAt}
	if err := k.Vouchers.Set(ctx, msg.Code, voucher); err != nil {
		return nil, err
	}
	return &types.MsgIssueVoucherResponse{}, emit(ctx, &types.EventVoucherIssued{Code: msg.Code, ShopId: msg.ShopId})
}

// validVoucher returns the voucher with that code. For an empty code it returns one that belongs to no shop.
func (k Keeper) validVoucher(ctx context.Context, code string) (types.Voucher, error) {
	if code == "" {
		return types.Voucher{}, nil
	}
	voucher, err := find(ctx, k.Vouchers, code)
	if err == nil && !voucher.ExpiresAt.After(blockTime(ctx)) {
		return voucher, ErrExpired.Wrapf("voucher %q", code)
	}
	return voucher, err
}

// totalPrice returns what that quantity costs. A voucher counts only in its own shop.
func totalPrice(listing types.Listing, quantity uint32, voucher types.Voucher) sdk.Coin {
	total := listing.Price.Amount.Mul(math.NewIntFromUint64(uint64(quantity)))
	if voucher.ShopId == listing.ShopId {
		total = total.Sub(voucher.Discount.MulInt(total).TruncateInt())
	}
	return sdk.NewCoin(listing.Price.Denom, total)
}
