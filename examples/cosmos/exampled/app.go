package main

import (
	"os"
	"strconv"

	authmodule "cosmossdk.io/api/cosmos/auth/module/v1"
	"cosmossdk.io/depinject"
	"cosmossdk.io/depinject/appconfig"
	"cosmossdk.io/log/v2"
	dbm "github.com/cosmos/cosmos-db"
	"github.com/cosmos/cosmos-sdk/baseapp"
	"github.com/cosmos/cosmos-sdk/runtime"
	"github.com/cosmos/cosmos-sdk/server"
	servertypes "github.com/cosmos/cosmos-sdk/server/types"
	"github.com/cosmos/cosmos-sdk/testutil/configurator"
	sdk "github.com/cosmos/cosmos-sdk/types"
	"github.com/cosmos/cosmos-sdk/types/module"
	_ "github.com/cosmos/cosmos-sdk/x/auth"
	_ "github.com/cosmos/cosmos-sdk/x/auth/tx/config"
	_ "github.com/cosmos/cosmos-sdk/x/bank"
	_ "github.com/cosmos/cosmos-sdk/x/consensus"
	_ "github.com/cosmos/cosmos-sdk/x/distribution"
	"github.com/cosmos/cosmos-sdk/x/genutil"
	genutiltypes "github.com/cosmos/cosmos-sdk/x/genutil/types"
	_ "github.com/cosmos/cosmos-sdk/x/mint"
	_ "github.com/cosmos/cosmos-sdk/x/slashing"
	_ "github.com/cosmos/cosmos-sdk/x/staking"
)

// modules returns the modules of the chain, all from the SDK.
func modules(logger log.Logger) depinject.Config {
	return depinject.Configs(
		configurator.NewAppConfig(
			configurator.AuthModule(),
			withAddressPrefix,
			configurator.BankModule(),
			configurator.StakingModule(),
			configurator.SlashingModule(),
			configurator.DistributionModule(),
			configurator.MintModule(),
			configurator.ConsensusModule(),
			configurator.GenutilModule(),
			configurator.TxModule(),
		),
		depinject.Supply(logger, map[string]module.AppModuleBasic{
			genutiltypes.ModuleName: genutil.NewAppModuleBasic(genutiltypes.DefaultMessageValidator),
		}),
	)
}

func withAddressPrefix(config *configurator.Config) {
	var auth authmodule.Module
	must(config.ModuleConfigs["auth"].Config.UnmarshalTo(&auth))
	auth.Bech32Prefix = sdk.GetConfig().GetBech32AccountAddrPrefix()
	config.ModuleConfigs["auth"].Config = appconfig.WrapAny(&auth)
}

func newApp(logger log.Logger, db dbm.DB, options servertypes.AppOptions) servertypes.Application {
	var builder *runtime.AppBuilder
	must(depinject.Inject(modules(logger), &builder))
	settings := server.DefaultBaseappOptions(options)
	if price := os.Getenv("EXAMPLED_GAS_PRICE"); price != "" {
		settings = append(settings, baseapp.SetMinGasPrices(price))
	}
	app := builder.Build(db, settings...)
	must(app.Load(false))
	if height, err := strconv.ParseInt(os.Getenv("EXAMPLED_DRIFT_HEIGHT"), 10, 64); err == nil {
		driftFrom(app, height)
	}
	must(app.LoadLatestVersion())
	return app
}

// driftFrom writes a key that other builds do not. On some nodes that is a bug; on all, a new rule of an upgrade.
func driftFrom(app *runtime.App, height int64) {
	app.SetEndBlocker(func(ctx sdk.Context) (sdk.EndBlock, error) {
		if ctx.BlockHeight() >= height {
			ctx.KVStore(app.UnsafeFindStoreKey("bank")).Set([]byte("\xfedrift"), []byte{1})
		}
		return app.EndBlocker(ctx)
	})
}
