package market

import (
	"strings"
	"unicode/utf8"

	errorsmod "cosmossdk.io/errors"
	"cosmossdk.io/math"
	"example.org/exampled/x/market/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
)

var (
	ErrInvalid    = errorsmod.Register(ModuleName, 2, "invalid request")
	ErrNotFound   = errorsmod.Register(ModuleName, 3, "not found")
	ErrNotAllowed = errorsmod.Register(ModuleName, 4, "not allowed")
	ErrOutOfStock = errorsmod.Register(ModuleName, 5, "out of stock")
	ErrExpired    = errorsmod.Register(ModuleName, 6, "expired")
	ErrBidTooLow  = errorsmod.Register(ModuleName, 7, "bid too low")
)

const (
	maxTextBytes = 128
	// This bounds each list in a message: partners, tags, items and ids.
	maxListLength      = 16
	maxListingsPerShop = 100
	maxAmountBits      = 128
)

func validateText(field, text string) error {
	if text == "" || len(text) > maxTextBytes || !utf8.ValidString(text) {
		return ErrInvalid.Wrapf("%s needs 1 to %d bytes of UTF-8", field, maxTextBytes)
	}
	return nil
}

func validateLength(field string, length, minimum int) error {
	if length < minimum || length > maxListLength {
		return ErrInvalid.Wrapf("%s needs %d to %d entries", field, minimum, maxListLength)
	}
	return nil
}

func validateAmount(field string, coin sdk.Coin) error {
	if err := coin.Validate(); err != nil {
		return ErrInvalid.Wrapf("%s: %s", field, err)
	}
	if coin.IsZero() || coin.Amount.BigInt().BitLen() > maxAmountBits {
		return ErrInvalid.Wrapf("%s must be positive and have at most %d bits", field, maxAmountBits)
	}
	return nil
}

func validateFraction(field string, fraction math.LegacyDec) error {
	if fraction.IsNil() || fraction.IsNegative() || fraction.GT(math.LegacyOneDec()) {
		return ErrInvalid.Wrapf("%s must be from 0 to 1", field)
	}
	return nil
}

// validateRecipient refuses an address that the module could not pay later.
func (k Keeper) validateRecipient(field, recipient string) error {
	address, err := k.accounts.AddressCodec().StringToBytes(recipient)
	if err != nil {
		return ErrInvalid.Wrapf("%s: %s", field, err)
	}
	// The module compares addresses as text, and Bech32 also has a form in capitals.
	if recipient != strings.ToLower(recipient) {
		return ErrInvalid.Wrapf("%s must be in lower case", field)
	}
	if k.bank.BlockedAddr(address) {
		return ErrNotAllowed.Wrapf("%s cannot receive funds", recipient)
	}
	return nil
}

func (k Keeper) validatePartners(partners []types.Partner) error {
	if err := validateLength("partners", len(partners), 1); err != nil {
		return err
	}
	isListed := map[string]bool{}
	for _, partner := range partners {
		if err := k.validateRecipient("partner", partner.Address); err != nil {
			return err
		}
		if partner.Weight == 0 || isListed[partner.Address] {
			return ErrInvalid.Wrapf("list %s once, with a positive weight", partner.Address)
		}
		isListed[partner.Address] = true
	}
	return nil
}
