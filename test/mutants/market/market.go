// The build puts this file beside those of the example application, and adds withMarket to its list of modules.
package main

import (
	appconfigv1 "cosmossdk.io/api/cosmos/app/v1alpha1"
	authmodule "cosmossdk.io/api/cosmos/auth/module/v1"
	"cosmossdk.io/depinject/appconfig"
	"example.org/exampled/bugs"
	"example.org/exampled/x/market"
	"example.org/exampled/x/market/types"
	"github.com/cosmos/cosmos-sdk/testutil/configurator"
)

func init() {
	appconfig.RegisterModule(&types.Module{}, appconfig.Provide(bugs.ProvideModule))
}

func withMarket(config *configurator.Config) {
	const name = market.ModuleName
	config.ModuleConfigs[name] = &appconfigv1.ModuleConfig{Name: name, Config: appconfig.WrapAny(&types.Module{})}
	config.InitGenesisOrder = append(config.InitGenesisOrder, name)
	config.BeginBlockersOrder = append(config.BeginBlockersOrder, name)
	config.EndBlockersOrder = append(config.EndBlockersOrder, name)

	var auth authmodule.Module
	must(config.ModuleConfigs["auth"].Config.UnmarshalTo(&auth))
	auth.ModuleAccountPermissions = append(auth.ModuleAccountPermissions, &authmodule.ModuleAccountPermission{Account: name})
	config.ModuleConfigs["auth"].Config = appconfig.WrapAny(&auth)
}
