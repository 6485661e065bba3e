// Makes one assertion of each kind with the Go SDK of Antithesis. Its arguments say what else goes wrong.
package main

import (
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"time"

	"github.com/antithesishq/antithesis-sdk-go/assert"
)

func main() {
	has := func(word string) bool { return slices.Contains(os.Args, word) }
	assert.Sometimes(true, "a block is full", nil)
	assert.Sometimes(false, "a peer is banned", nil)
	assert.Reachable("the node starts", nil)
	assert.Always(!has("violate"), "the balance is not negative", map[string]any{"balance": -3})
	if has("violate") {
		assert.Unreachable("the store is corrupt", nil)
	}
	if has("panic") {
		server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("no such block") }))
		http.Get(server.URL)
	}
	if has("race") {
		height := 0
		go func() { height++ }()
		time.Sleep(100 * time.Millisecond)
		height++
	}
}
