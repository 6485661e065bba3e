package main

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"strconv"

	appconfigv1 "cosmossdk.io/api/cosmos/app/v1alpha1"
	authmodule "cosmossdk.io/api/cosmos/auth/module/v1"
	upgrademodule "cosmossdk.io/api/cosmos/upgrade/module/v1"
	"cosmossdk.io/depinject"
	"cosmossdk.io/depinject/appconfig"
	"cosmossdk.io/log/v2"
	cmtproto "github.com/cometbft/cometbft/proto/tendermint/types"
	dbm "github.com/cosmos/cosmos-db"
	"github.com/cosmos/cosmos-sdk/baseapp"
	"github.com/cosmos/cosmos-sdk/codec"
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
	_ "github.com/cosmos/cosmos-sdk/x/gov"
	_ "github.com/cosmos/cosmos-sdk/x/mint"
	_ "github.com/cosmos/cosmos-sdk/x/slashing"
	"github.com/cosmos/cosmos-sdk/x/staking"
	stakingkeeper "github.com/cosmos/cosmos-sdk/x/staking/keeper"
	_ "github.com/cosmos/cosmos-sdk/x/upgrade"
	upgradetypes "github.com/cosmos/cosmos-sdk/x/upgrade/types"
)

// modules returns the modules that the chain has from the SDK.
func modules(logger log.Logger) depinject.Config {
	return depinject.Configs(
		configurator.NewAppConfig(
			configurator.AuthModule(),
			withAccountSettings,
			configurator.BankModule(),
			configurator.StakingModule(),
			configurator.SlashingModule(),
			configurator.DistributionModule(),
			configurator.MintModule(),
			configurator.GovModule(),
			withUpgradeModule,
			configurator.ConsensusModule(),
			configurator.GenutilModule(),
			configurator.TxModule(),
		),
		depinject.Supply(logger, map[string]module.AppModuleBasic{
			genutiltypes.ModuleName: genutil.NewAppModuleBasic(genutiltypes.DefaultMessageValidator),
		}),
	)
}

func withAccountSettings(config *configurator.Config) {
	var auth authmodule.Module
	must(config.ModuleConfigs["auth"].Config.UnmarshalTo(&auth))
	auth.Bech32Prefix = sdk.GetConfig().GetBech32AccountAddrPrefix()
	vouchers := &authmodule.ModuleAccountPermission{Account: "transfer", Permissions: []string{"minter", "burner"}}
	auth.ModuleAccountPermissions = append(auth.ModuleAccountPermissions, vouchers)
	config.ModuleConfigs["auth"].Config = appconfig.WrapAny(&auth)
}

func withUpgradeModule(config *configurator.Config) {
	config.ModuleConfigs["upgrade"] = &appconfigv1.ModuleConfig{Name: "upgrade", Config: appconfig.WrapAny(&upgrademodule.Module{})}
}

type exampleApp struct {
	*runtime.App
	codec   codec.Codec
	staking *stakingkeeper.Keeper
}

func newApp(logger log.Logger, db dbm.DB, options servertypes.AppOptions) servertypes.Application {
	app := buildApp(logger, db, options)
	must(app.LoadLatestVersion())
	return app
}

// buildApp returns the application before it has loaded any state.
func buildApp(logger log.Logger, db dbm.DB, options servertypes.AppOptions) exampleApp {
	var (
		example exampleApp
		builder *runtime.AppBuilder
		parts   ibcParts
	)
	config := depinject.Configs(modules(logger), depinject.Supply(options))
	must(depinject.Inject(config, &builder, &parts.upgrades, &parts.accounts, &parts.bank, &parts.codec, &example.staking))
	example.codec = parts.codec
	settings := server.DefaultBaseappOptions(options)
	if price := os.Getenv("EXAMPLED_GAS_PRICE"); price != "" {
		settings = append(settings, baseapp.SetMinGasPrices(price))
	}
	app := builder.Build(db, settings...)
	must(app.Load(false))
	addIBC(app, parts)
	// An upgrade would otherwise take the modules of IBC for new ones, and reset them.
	parts.upgrades.SetInitVersionMap(app.ModuleManager.GetVersionMap())
	if height, err := strconv.ParseInt(os.Getenv("EXAMPLED_DRIFT_HEIGHT"), 10, 64); err == nil {
		driftFrom(app, height)
	}
	if plan, _ := options.Get(upgradeHandlerFlag).(string); plan != "" {
		parts.upgrades.SetUpgradeHandler(plan, migration(app))
	}
	example.App = app
	return example
}

// migration returns the handler of an upgrade. It changes the state, so a node that skipped it would have another app hash.
func migration(app *runtime.App) upgradetypes.UpgradeHandler {
	return func(ctx context.Context, plan upgradetypes.Plan, versions module.VersionMap) (module.VersionMap, error) {
		sdk.UnwrapSDKContext(ctx).KVStore(app.UnsafeFindStoreKey("bank")).Set([]byte("\xferelease"), []byte(plan.Name))
		return app.ModuleManager.RunMigrations(ctx, app.Configurator(), versions)
	}
}

// exportState returns the state after a block, or with the height -1 after the last one, for a chain that begins with the next block.
func exportState(
	logger log.Logger, db dbm.DB, height int64, forZeroHeight bool, _ []string, options servertypes.AppOptions, only []string,
) (servertypes.ExportedApp, error) {
	if forZeroHeight {
		return servertypes.ExportedApp{}, errors.New("exampled does not support --for-zero-height")
	}
	app := buildApp(logger, db, options)
	if height == -1 {
		must(app.LoadLatestVersion())
	} else {
		must(app.LoadHeight(height))
	}
	ctx := app.NewContextLegacy(true, cmtproto.Header{Height: app.LastBlockHeight()})
	byModule, err := app.ModuleManager.ExportGenesisForModules(ctx, app.codec, only)
	must(err)
	state, err := json.Marshal(byModule)
	must(err)
	validators, err := staking.WriteValidators(ctx, app.staking)
	return servertypes.ExportedApp{
		AppState: state, Validators: validators, Height: app.LastBlockHeight() + 1, ConsensusParams: app.GetConsensusParams(ctx),
	}, err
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
