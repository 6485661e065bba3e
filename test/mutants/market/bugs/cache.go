package bugs

import (
	"bytes"
	"context"
	"sync"

	"cosmossdk.io/core/store"
	sdk "github.com/cosmos/cosmos-sdk/types"
)

// tableCache keeps the entries of one table in memory once they were read. A hit does not reach the store, so it costs no gas.
type tableCache struct {
	store.KVStoreService
	prefix  []byte
	isUsed  func(context.Context) bool
	entries sync.Map
}

func isInBlock(ctx context.Context) bool {
	return sdk.UnwrapSDKContext(ctx).ExecMode() == sdk.ExecModeFinalize
}

func (cache *tableCache) OpenKVStore(ctx context.Context) store.KVStore {
	inner := cache.KVStoreService.OpenKVStore(ctx)
	if !cache.isUsed(ctx) {
		return inner
	}
	return cachedStore{inner, cache}
}

type cachedStore struct {
	store.KVStore
	cache *tableCache
}

func (s cachedStore) Get(key []byte) ([]byte, error) {
	if value, isCached := s.cache.entries.Load(string(key)); isCached {
		return value.([]byte), nil
	}
	value, err := s.KVStore.Get(key)
	if value != nil && bytes.HasPrefix(key, s.cache.prefix) {
		s.cache.entries.Store(string(key), value)
	}
	return value, err
}

func (s cachedStore) Set(key, value []byte) error {
	s.cache.entries.Delete(string(key))
	return s.KVStore.Set(key, value)
}

func (s cachedStore) Delete(key []byte) error {
	s.cache.entries.Delete(string(key))
	return s.KVStore.Delete(key)
}
