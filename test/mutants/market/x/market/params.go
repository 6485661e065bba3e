package market

import (
	"context"
	"time"

	"cosmossdk.io/math"
	"example.org/exampled/x/market/types"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	govtypes "github.com/cosmos/cosmos-sdk/x/gov/types"
)

const (
	day       = 24 * time.Hour
	maxPeriod = 365 * day
)

func DefaultParams() types.Params {
	return types.Params{
		FeeRate:            math.LegacyNewDecWithPrec(1, 2),
		EscrowPeriod:       3 * day,
		MaxAuctionDuration: 14 * day,
		SettlementInterval: 5,
	}
}

func validateParams(params types.Params) error {
	for _, period := range []time.Duration{params.EscrowPeriod, params.MaxAuctionDuration} {
		if period < time.Second || period > maxPeriod {
			return ErrInvalid.Wrapf("escrow_period and max_auction_duration must be from 1s to %s", maxPeriod)
		}
	}
	if params.SettlementInterval < 1 {
		return ErrInvalid.Wrap("settlement_interval must be positive")
	}
	return validateFraction("fee_rate", params.FeeRate)
}

func (k Keeper) UpdateParams(ctx context.Context, msg *types.MsgUpdateParams) (*types.MsgUpdateParamsResponse, error) {
	if authority := authtypes.NewModuleAddress(govtypes.ModuleName).String(); msg.Authority != authority {
		return nil, govtypes.ErrInvalidSigner.Wrapf("invalid authority; expected %s, got %s", authority, msg.Authority)
	}
	if err := validateParams(msg.Params); err != nil {
		return nil, err
	}
	return &types.MsgUpdateParamsResponse{}, k.Params.Set(ctx, msg.Params)
}
