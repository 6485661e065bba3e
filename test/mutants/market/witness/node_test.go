package main

import (
	"fmt"
	"testing"
	"time"

	"cosmossdk.io/log/v2"
	abci "github.com/cometbft/cometbft/abci/types"
	dbm "github.com/cosmos/cosmos-db"
	"github.com/cosmos/cosmos-sdk/testutil/sims"
)

const chainID = "witness"

// A node is an instance of the real application, with a database that outlives it.
type node struct {
	t    *testing.T
	db   dbm.DB
	zone *time.Location
	app  exampleApp
}

func newNode(t *testing.T) *node {
	n := &node{t: t, db: dbm.NewMemDB(), zone: time.UTC}
	n.start()
	return n
}

// start builds a new application on the database, as a restart of the program does.
func (n *node) start() {
	options := sims.AppOptionsMap{
		"home": n.t.TempDir(), "chain-id": chainID, "pruning": "nothing", "app-db-backend": "memdb",
		"mempool.max-txs": -1, "iavl-cache-size": 10_000, "iavl-sync-pruning": true,
	}
	n.app = buildApp(log.NewNopLogger(), n.db, options)
	check(n.t, n.app.LoadLatestVersion())
}

// execute finalizes and commits a block in the node's time zone. It returns a panic as an error.
func (n *node) execute(block *abci.RequestFinalizeBlock) (response *abci.ResponseFinalizeBlock, panicked error) {
	zoneOfProcess := time.Local
	time.Local = n.zone
	defer func() {
		time.Local = zoneOfProcess
		if reason := recover(); reason != nil {
			panicked = fmt.Errorf("%v", reason)
		}
	}()
	response, err := n.app.FinalizeBlock(block)
	check(n.t, err)
	_, err = n.app.Commit()
	check(n.t, err)
	return response, nil
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
