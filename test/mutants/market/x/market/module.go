package market

import (
	"context"

	"cosmossdk.io/core/appmodule"
	"cosmossdk.io/core/store"
	"cosmossdk.io/depinject"
	"example.org/exampled/x/market/types"
	"github.com/cosmos/cosmos-sdk/client"
	"github.com/cosmos/cosmos-sdk/codec"
	codectypes "github.com/cosmos/cosmos-sdk/codec/types"
	"github.com/cosmos/cosmos-sdk/types/module"
	"github.com/cosmos/cosmos-sdk/types/msgservice"
	authkeeper "github.com/cosmos/cosmos-sdk/x/auth/keeper"
	bankkeeper "github.com/cosmos/cosmos-sdk/x/bank/keeper"
	gateway "github.com/grpc-ecosystem/grpc-gateway/runtime"
	"google.golang.org/grpc"
)

// Inputs are what the module needs of the application.
type Inputs struct {
	depinject.In

	Codec    codec.Codec
	Stores   store.KVStoreService
	Accounts authkeeper.AccountKeeper
	Bank     bankkeeper.Keeper
}

type AppModule struct {
	Keeper   Keeper
	Messages types.MsgServer
}

var (
	_ module.HasGenesis         = AppModule{}
	_ module.AppModuleBasic     = AppModule{}
	_ appmodule.HasServices     = AppModule{}
	_ appmodule.HasBeginBlocker = AppModule{}
	_ appmodule.HasEndBlocker   = AppModule{}
)

func NewAppModule(in Inputs) AppModule {
	keeper := NewKeeper(in.Codec, in.Stores, in.Accounts, in.Bank)
	return AppModule{Keeper: keeper, Messages: keeper}
}

func (AppModule) IsAppModule() {}

func (AppModule) IsOnePerModuleType() {}

func (AppModule) Name() string { return ModuleName }

func (AppModule) ConsensusVersion() uint64 { return 1 }

func (AppModule) RegisterLegacyAminoCodec(*codec.LegacyAmino) {}

// RegisterInterfaces registers each message of the service, and its response.
func (AppModule) RegisterInterfaces(registry codectypes.InterfaceRegistry) {
	msgservice.RegisterMsgServiceDesc(registry, &types.Msg_serviceDesc)
}

func (AppModule) RegisterGRPCGatewayRoutes(clientCtx client.Context, mux *gateway.ServeMux) {
	must(types.RegisterQueryHandlerClient(context.Background(), mux, types.NewQueryClient(clientCtx)))
}

func (m AppModule) RegisterServices(registrar grpc.ServiceRegistrar) error {
	types.RegisterMsgServer(registrar, m.Messages)
	types.RegisterQueryServer(registrar, queryServer{m.Keeper})
	return nil
}

func (m AppModule) BeginBlock(ctx context.Context) error { return m.Keeper.BeginBlock(ctx) }

func (m AppModule) EndBlock(ctx context.Context) error { return m.Keeper.EndBlock(ctx) }
