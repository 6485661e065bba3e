package main

import (
	"os"

	"github.com/cosmos/cosmos-sdk/codec"
	"github.com/cosmos/cosmos-sdk/runtime"
	storetypes "github.com/cosmos/cosmos-sdk/store/v2/types"
	sdk "github.com/cosmos/cosmos-sdk/types"
	authkeeper "github.com/cosmos/cosmos-sdk/x/auth/keeper"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	bankkeeper "github.com/cosmos/cosmos-sdk/x/bank/keeper"
	upgradekeeper "github.com/cosmos/cosmos-sdk/x/upgrade/keeper"
	"github.com/cosmos/ibc-go/v11/modules/apps/transfer"
	transferkeeper "github.com/cosmos/ibc-go/v11/modules/apps/transfer/keeper"
	ibc "github.com/cosmos/ibc-go/v11/modules/core"
	channeltypes "github.com/cosmos/ibc-go/v11/modules/core/04-channel/types"
	porttypes "github.com/cosmos/ibc-go/v11/modules/core/05-port/types"
	"github.com/cosmos/ibc-go/v11/modules/core/exported"
	ibckeeper "github.com/cosmos/ibc-go/v11/modules/core/keeper"
	tendermint "github.com/cosmos/ibc-go/v11/modules/light-clients/07-tendermint"
)

// ibcParts are what IBC needs of the other modules.
type ibcParts struct {
	codec    codec.Codec
	accounts authkeeper.AccountKeeper
	bank     bankkeeper.Keeper
	upgrades *upgradekeeper.Keeper
}

// addIBC adds IBC with token transfers. ibc-go has no wiring for depinject, so this comes after the other modules.
func addIBC(app *runtime.App, parts ibcParts) {
	keys := storetypes.NewKVStoreKeys("ibc", "transfer")
	must(app.RegisterStores(keys["ibc"], keys["transfer"]))
	authority := authtypes.NewModuleAddress("gov").String()
	core := ibckeeper.NewKeeper(parts.codec, runtime.NewKVStoreService(keys["ibc"]), parts.upgrades, authority)
	tokens := transferkeeper.NewKeeper(
		parts.codec, parts.accounts.AddressCodec(), runtime.NewKVStoreService(keys["transfer"]),
		core.ChannelKeeper, app.MsgServiceRouter(), parts.accounts, parts.bank, authority,
	)
	route := faultyTransfer{transfer.NewIBCModule(tokens), os.Getenv("EXAMPLED_IBC_BUG")}
	core.SetRouter(porttypes.NewRouter().AddRoute("transfer", route))
	clients := tendermint.NewLightClientModule(parts.codec, core.ClientKeeper.GetStoreProvider())
	core.ClientKeeper.AddRoute(tendermint.ModuleName, &clients)
	must(app.RegisterModules(ibc.NewAppModule(core), transfer.NewAppModule(tokens), tendermint.NewAppModule(clients)))
	manager := app.ModuleManager
	manager.OrderInitGenesis = append(manager.OrderInitGenesis, "ibc", "transfer")
	manager.OrderExportGenesis = append(manager.OrderExportGenesis, "ibc", "transfer")
	manager.OrderBeginBlockers = append(manager.OrderBeginBlockers, "ibc")
}

// faultyTransfer is the transfer application. With a bug, it mishandles every seventh packet.
type faultyTransfer struct {
	porttypes.IBCModule
	bug string
}

func (app faultyTransfer) has(bug string, packet channeltypes.Packet) bool {
	return app.bug == bug && packet.Sequence%7 == 0
}

func (app faultyTransfer) OnRecvPacket(
	ctx sdk.Context, version string, packet channeltypes.Packet, relayer sdk.AccAddress,
) exported.Acknowledgement {
	if app.has("no-credit", packet) {
		return channeltypes.NewResultAcknowledgement([]byte{1})
	}
	if app.has("double-credit", packet) {
		app.IBCModule.OnRecvPacket(ctx, version, packet, relayer)
	}
	return app.IBCModule.OnRecvPacket(ctx, version, packet, relayer)
}

func (app faultyTransfer) OnAcknowledgementPacket(
	ctx sdk.Context, version string, packet channeltypes.Packet, acknowledgement []byte, relayer sdk.AccAddress,
) error {
	if app.has("refund-delivered", packet) {
		return app.IBCModule.OnTimeoutPacket(ctx, version, packet, relayer)
	}
	return app.IBCModule.OnAcknowledgementPacket(ctx, version, packet, acknowledgement, relayer)
}
