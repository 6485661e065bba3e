// exampled is a small Cosmos SDK chain. Environment variables make it stand in for other chains and releases:
//
//	EXAMPLED_PREFIX=mine       addresses begin with mine1 instead of cosmos1
//	EXAMPLED_DENOM=umine       the staking denomination instead of stake
//	EXAMPLED_GAS_PRICE=1stake  a minimum gas price that app.toml cannot lower
//	EXAMPLED_DRIFT_HEIGHT=20   from this height on, it computes another state
//	EXAMPLED_HALT_HEIGHT=20    it does not execute this block (the SDK's --halt-height)
//	EXAMPLED_IBC_BUG=no-credit mishandles some packets; also double-credit or refund-delivered
//
// With `start --upgrade-handler v2`, or EXAMPLED_UPGRADE_HANDLER=v2, it is the next release: it can apply the upgrade plan v2.
package main

import (
	"cmp"
	"fmt"
	"os"

	"cosmossdk.io/depinject"
	"cosmossdk.io/log/v2"
	cmtconfig "github.com/cometbft/cometbft/config"
	"github.com/cosmos/cosmos-sdk/client"
	clientconfig "github.com/cosmos/cosmos-sdk/client/config"
	"github.com/cosmos/cosmos-sdk/client/flags"
	"github.com/cosmos/cosmos-sdk/client/keys"
	"github.com/cosmos/cosmos-sdk/client/tx"
	"github.com/cosmos/cosmos-sdk/codec"
	codectypes "github.com/cosmos/cosmos-sdk/codec/types"
	"github.com/cosmos/cosmos-sdk/server"
	servercmd "github.com/cosmos/cosmos-sdk/server/cmd"
	sdk "github.com/cosmos/cosmos-sdk/types"
	"github.com/cosmos/cosmos-sdk/types/module"
	authtypes "github.com/cosmos/cosmos-sdk/x/auth/types"
	bankcli "github.com/cosmos/cosmos-sdk/x/bank/client/cli"
	genutilcli "github.com/cosmos/cosmos-sdk/x/genutil/client/cli"
	govcli "github.com/cosmos/cosmos-sdk/x/gov/client/cli"
	slashingtypes "github.com/cosmos/cosmos-sdk/x/slashing/types"
	stakingcli "github.com/cosmos/cosmos-sdk/x/staking/client/cli"
	"github.com/cosmos/ibc-go/v11/modules/apps/transfer"
	ibc "github.com/cosmos/ibc-go/v11/modules/core"
	"github.com/spf13/cobra"
)

const upgradeHandlerFlag = "upgrade-handler"

func main() {
	prefix := cmp.Or(os.Getenv("EXAMPLED_PREFIX"), sdk.Bech32MainPrefix)
	sdk.GetConfig().SetBech32PrefixForAccount(prefix, prefix+"pub")
	sdk.GetConfig().SetBech32PrefixForValidator(prefix+"valoper", prefix+"valoperpub")
	sdk.GetConfig().SetBech32PrefixForConsensusNode(prefix+"valcons", prefix+"valconspub")
	sdk.DefaultBondDenom = cmp.Or(os.Getenv("EXAMPLED_DENOM"), sdk.DefaultBondDenom)
	home := os.ExpandEnv("$HOME/.exampled")
	must(servercmd.Execute(rootCommand(home), "EXAMPLED", home))
}

func rootCommand(home string) *cobra.Command {
	var (
		basics   module.BasicManager
		cdc      codec.Codec
		registry codectypes.InterfaceRegistry
		txConfig client.TxConfig
		amino    *codec.LegacyAmino
	)
	must(depinject.Inject(modules(log.NewNopLogger()), &basics, &cdc, &registry, &txConfig, &amino))
	basics["ibc"], basics["transfer"] = ibc.AppModule{}, transfer.AppModule{}
	root := &cobra.Command{Use: "exampled", SilenceErrors: true}
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		cmd.SetOut(cmd.OutOrStdout())
		ctx := client.Context{}.WithCodec(cdc).WithInterfaceRegistry(registry).WithTxConfig(txConfig).
			WithLegacyAmino(amino).WithInput(os.Stdin).WithAccountRetriever(authtypes.AccountRetriever{}).
			WithHomeDir(home).WithViper("").WithCmdContext(cmd.Context())
		ctx, err := client.ReadPersistentCommandFlags(ctx, cmd.Flags())
		must(err)
		ctx, err = clientconfig.ReadFromClientConfig(ctx)
		must(err)
		must(client.SetCmdClientContextHandler(ctx, cmd))
		return server.InterceptConfigsPreRunHandler(cmd, "", nil, cmtconfig.DefaultConfig())
	}
	accounts, validators := txConfig.SigningContext().AddressCodec(), txConfig.SigningContext().ValidatorAddressCodec()
	transactions := &cobra.Command{Use: "tx", Short: "Send transactions"}
	transactions.AddCommand(bankcli.NewTxCmd(accounts), stakingcli.NewTxCmd(validators, accounts), slashingCommand(), govcli.NewTxCmd(nil))
	root.AddCommand(genutilcli.InitCmd(basics, home), genutilcli.Commands(txConfig, basics, home))
	root.AddCommand(keys.Commands(), server.StatusCommand(), transactions)
	server.AddCommandsWithStartCmdOptions(root, home, newApp, exportState, server.StartCmdOptions{AddFlags: func(start *cobra.Command) {
		start.Flags().String(upgradeHandlerFlag, "", "Name of the upgrade plan that this release can apply")
	}})
	return root
}

// slashingCommand returns `tx slashing unjail`. Larger applications get it from autocli.
func slashingCommand() *cobra.Command {
	unjail := &cobra.Command{Use: "unjail", Short: "Return a jailed validator to the set", Args: cobra.NoArgs}
	unjail.RunE = func(cmd *cobra.Command, _ []string) error {
		ctx, err := client.GetClientTxContext(cmd)
		if err != nil {
			return err
		}
		message := slashingtypes.NewMsgUnjail(sdk.ValAddress(ctx.GetFromAddress()).String())
		return tx.GenerateOrBroadcastTxCLI(ctx, cmd.Flags(), message)
	}
	flags.AddTxFlagsToCmd(unjail)
	slashing := &cobra.Command{Use: "slashing", Short: "Slashing transaction subcommands"}
	slashing.AddCommand(unjail)
	return slashing
}

func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
