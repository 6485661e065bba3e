package market

import (
	"context"
	"slices"

	"example.org/exampled/x/market/types"
)

// ownedShop returns a shop if it belongs to that owner.
func (k Keeper) ownedShop(ctx context.Context, owner string, id uint64) (types.Shop, error) {
	shop, err := find(ctx, k.Shops, id)
	if err == nil && shop.Owner != owner {
		return shop, ErrNotAllowed.Wrapf("%s does not own shop %d", owner, id)
	}
	return shop, err
}

func (k Keeper) CreateShop(ctx context.Context, msg *types.MsgCreateShop) (*types.MsgCreateShopResponse, error) {
	if err := k.validateRecipient("owner", msg.Owner); err != nil {
		return nil, err
	}
	if err := validateText("name", msg.Name); err != nil {
		return nil, err
	}
	if _, isKnown := types.Category_name[int32(msg.Category)]; !isKnown || msg.Category == types.Category_CATEGORY_UNSPECIFIED {
		return nil, ErrInvalid.Wrapf("%s is no category", msg.Category)
	}
	partners := msg.Partners
	if len(partners) == 0 {
		partners = []types.Partner{{Address: msg.Owner, Weight: 1}}
	}
	if err := k.validatePartners(partners); err != nil {
		return nil, err
	}
	id, err := nextID(ctx, k.lastShopID)
	if err != nil {
		return nil, err
	}
	shop := types.Shop{Id: id, Owner: msg.Owner, Name: msg.Name, Category: msg.Category, Partners: partners}
	if err := k.Shops.Set(ctx, id, shop); err != nil {
		return nil, err
	}
	return &types.MsgCreateShopResponse{Id: id}, emit(ctx, &types.EventShopCreated{ShopId: id, Owner: msg.Owner})
}

func (k Keeper) TransferShop(ctx context.Context, msg *types.MsgTransferShop) (*types.MsgTransferShopResponse, error) {
	if err := k.validateRecipient("new_owner", msg.NewOwner); err != nil {
		return nil, err
	}
	shop, err := k.ownedShop(ctx, msg.Owner, msg.ShopId)
	if err != nil {
		return nil, err
	}
	shop.Owner = msg.NewOwner
	if err := k.Shops.Set(ctx, shop.Id, shop); err != nil {
		return nil, err
	}
	return &types.MsgTransferShopResponse{}, emit(ctx, &types.EventShopTransferred{ShopId: shop.Id, NewOwner: shop.Owner})
}

func (k Keeper) UpdatePartners(ctx context.Context, msg *types.MsgUpdatePartners) (*types.MsgUpdatePartnersResponse, error) {
	if err := k.validatePartners(msg.Partners); err != nil {
		return nil, err
	}
	shop, err := k.ownedShop(ctx, msg.Owner, msg.ShopId)
	if err != nil {
		return nil, err
	}
	shop.Partners = msg.Partners
	return &types.MsgUpdatePartnersResponse{}, k.Shops.Set(ctx, shop.Id, shop)
}

func (k Keeper) LeaveShop(ctx context.Context, msg *types.MsgLeaveShop) (*types.MsgLeaveShopResponse, error) {
	shop, err := find(ctx, k.Shops, msg.ShopId)
	if err != nil {
		return nil, err
	}
	index := slices.IndexFunc(shop.Partners, func(partner types.Partner) bool { return partner.Address == msg.Partner })
	if index < 0 {
		return nil, ErrNotAllowed.Wrapf("%s is no partner of shop %d", msg.Partner, shop.Id)
	}
	shop.Partners = slices.Delete(shop.Partners, index, index+1)
	return &types.MsgLeaveShopResponse{}, k.Shops.Set(ctx, shop.Id, shop)
}
