// Package getter takes the place of go-getter, with which x/upgrade can download the binaries that a plan names. The example
// downloads nothing, and the real library would add the SDKs of two cloud providers to its build.
package getter

import (
	"context"
	"errors"
	"net/http"
)

type ChecksumError struct{ error }

type HttpGetter struct {
	Client                *http.Client
	XTerraformGetDisabled bool
}

type Client struct {
	Ctx             context.Context
	DisableSymlinks bool
	Src, Dst, Pwd   string
	Getters         map[string]*HttpGetter
}

var Getters = map[string]*HttpGetter{}

func (c *Client) Get() error { return Get(c.Dst, c.Src) }

func Get(_, _ string) error { return errors.New("exampled downloads no binaries") }
