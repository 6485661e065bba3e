// Package bugs plants one bug in the market. It is held out: do not read it if you work on the workload or the search.
package bugs

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"cosmossdk.io/core/appmodule"
	"example.org/exampled/x/market"
)

// Each entry builds the module with one part replaced. Its memory belongs to that instance, so a new application has none.
var variants = map[string]func(market.Inputs) appmodule.AppModule{
	"":                 func(in market.Inputs) appmodule.AppModule { return market.NewAppModule(in) },
	"nondeterminism-1": withCartInMapOrder,
	"nondeterminism-2": withWallClock,
	"nondeterminism-3": withLocalDays,
	"memory-1":         withAuctionCache,
	"memory-2":         withVoucherCache,
	"memory-3":         withOwnersInMemory,
	"panic-1":          withRatePerWeight,
	"panic-2":          withUnboundedReprice,
}

// ProvideModule returns the market with the bug that the variable BUG names, or the sound one if it is empty.
func ProvideModule(in market.Inputs) (appmodule.AppModule, error) {
	name := os.Getenv("BUG")
	build, isKnown := variants[name]
	if !isKnown {
		return nil, fmt.Errorf("BUG is %q; set it to one of %q", name, slices.Sorted(maps.Keys(variants)))
	}
	return build(in), nil
}
