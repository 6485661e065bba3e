package market

import (
	"context"
	"time"

	"cosmossdk.io/collections"
	"example.org/exampled/x/market/types"
)

func (k Keeper) addOrder(ctx context.Context, order types.Order) error {
	if err := k.orderQueue.Set(ctx, collections.Join(order.DueAt.Unix(), order.Id)); err != nil {
		return err
	}
	return k.Orders.Set(ctx, order.Id, order)
}

func (k Keeper) removeOrder(ctx context.Context, order types.Order) error {
	if err := k.orderQueue.Remove(ctx, collections.Join(order.DueAt.Unix(), order.Id)); err != nil {
		return err
	}
	return k.Orders.Remove(ctx, order.Id)
}

func (k Keeper) Checkout(ctx context.Context, msg *types.MsgCheckout) (*types.MsgCheckoutResponse, error) {
	if err := k.validateRecipient("buyer", msg.Buyer); err != nil {
		return nil, err
	}
	if err := validateLength("items", len(msg.Items), 1); err != nil {
		return nil, err
	}
	voucher, err := k.validVoucher(ctx, msg.VoucherCode)
	if err != nil {
		return nil, err
	}
	params, err := k.Params.Get(ctx)
	if err != nil {
		return nil, err
	}
	response := &types.MsgCheckoutResponse{}
	for _, item := range msg.Items {
		listing, err := k.takeStock(ctx, item)
		if err != nil {
			return nil, err
		}
		id, err := nextID(ctx, k.lastOrderID)
		if err != nil {
			return nil, err
		}
		err = k.placeOrder(ctx, types.Order{
			Id:     id,
			Buyer:  msg.Buyer,
			ShopId: listing.ShopId,
			Item:   item,
			Paid:   totalPrice(listing, item.Quantity, voucher),
			DueAt:  blockTime(ctx).Add(params.EscrowPeriod),
		})
		if err != nil {
			return nil, err
		}
		response.OrderIds = append(response.OrderIds, id)
	}
	return response, nil
}

func (k Keeper) takeStock(ctx context.Context, item types.Item) (types.Listing, error) {
	if item.Quantity == 0 {
		return types.Listing{}, ErrInvalid.Wrap("quantity must be positive")
	}
	listing, err := find(ctx, k.Listings, item.ListingId)
	if err != nil {
		return listing, err
	}
	if listing.Stock < uint64(item.Quantity) {
		return listing, ErrOutOfStock.Wrapf("listing %d has %d left", listing.Id, listing.Stock)
	}
	listing.Stock -= uint64(item.Quantity)
	return listing, k.setListing(ctx, listing)
}

func (k Keeper) placeOrder(ctx context.Context, order types.Order) error {
	if err := k.escrow(ctx, order.Buyer, order.Paid); err != nil {
		return err
	}
	if err := k.addOrder(ctx, order); err != nil {
		return err
	}
	event := &types.EventOrderPlaced{OrderId: order.Id, ListingId: order.Item.ListingId, Buyer: order.Buyer, Paid: order.Paid.String()}
	return emit(ctx, event)
}

// OrderOf returns an order if that buyer placed it.
func (k Keeper) OrderOf(ctx context.Context, buyer string, id uint64) (types.Order, error) {
	order, err := find(ctx, k.Orders, id)
	if err == nil && order.Buyer != buyer {
		return order, ErrNotAllowed.Wrapf("%s did not place order %d", buyer, id)
	}
	return order, err
}

func (k Keeper) ConfirmOrder(ctx context.Context, msg *types.MsgConfirmOrder) (*types.MsgConfirmOrderResponse, error) {
	order, err := k.OrderOf(ctx, msg.Buyer, msg.OrderId)
	if err != nil {
		return nil, err
	}
	return &types.MsgConfirmOrderResponse{}, k.CompleteOrder(ctx, order, blockTime(ctx).Truncate(day))
}

// CompleteOrder turns the payment into revenue of the shop, and counts it in the sales of that day.
func (k Keeper) CompleteOrder(ctx context.Context, order types.Order, day time.Time) error {
	key := collections.Join(order.ShopId, day.Unix())
	sales, err := findOr(ctx, k.Sales, key, types.DailySales{ShopId: order.ShopId, Day: day})
	if err != nil {
		return err
	}
	sales.Orders++
	sales.Total = sales.Total.Add(order.Paid)
	if err := k.Sales.Set(ctx, key, sales); err != nil {
		return err
	}
	if err := k.addRevenue(ctx, order.ShopId, order.Paid); err != nil {
		return err
	}
	if err := k.removeOrder(ctx, order); err != nil {
		return err
	}
	return emit(ctx, &types.EventOrderClosed{OrderId: order.Id})
}

func (k Keeper) RefundOrder(ctx context.Context, msg *types.MsgRefundOrder) (*types.MsgRefundOrderResponse, error) {
	order, err := find(ctx, k.Orders, msg.Id)
	if err != nil {
		return nil, err
	}
	if _, err := k.ownedShop(ctx, msg.Seller, order.ShopId); err != nil {
		return nil, err
	}
	if err := k.release(ctx, order.Buyer, order.Paid); err != nil {
		return nil, err
	}
	if err := k.removeOrder(ctx, order); err != nil {
		return nil, err
	}
	return &types.MsgRefundOrderResponse{}, emit(ctx, &types.EventOrderClosed{OrderId: order.Id, Refunded: true})
}

func (k Keeper) completeOverdueOrder(ctx context.Context, id uint64) error {
	order, err := k.Orders.Get(ctx, id)
	if err != nil {
		return err
	}
	return k.CompleteOrder(ctx, order, blockTime(ctx).Truncate(day))
}
