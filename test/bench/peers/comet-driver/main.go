// comet-driver gives CometBFT work to do.
//
//	comet-driver fill -addr SOCKET -top HEIGHT                 serves an application that fills every block
//	comet-driver load -rate N -duration TIME -rpc URL,URL...   sends transactions, and reports the blocks of that time
package main

import (
	"bytes"
	"log"
	"os"
)

const transactionBytes = 64

func main() {
	commands := map[string]func(args []string){"fill": fill, "load": load}
	if len(os.Args) < 2 || commands[os.Args[1]] == nil {
		log.Fatal("usage: comet-driver fill|load [options]")
	}
	commands[os.Args[1]](os.Args[2:])
}

// transaction returns a kvstore transaction of transactionBytes that sets the key.
func transaction(key string) []byte {
	return append([]byte(key+"="), bytes.Repeat([]byte("v"), transactionBytes-len(key)-1)...)
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
