package main

import (
	"encoding/base64"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"
)

const (
	sendersPerNode = 32
	pollInterval   = 15 * time.Millisecond
)

var client = &http.Client{
	Transport: &http.Transport{MaxIdleConnsPerHost: 512, MaxConnsPerHost: 512},
	Timeout:   20 * time.Second,
}

// block says when a block was seen, and how many transactions the chain had with it.
type block struct {
	AtMs      int64 `json:"atMs"`
	Committed int   `json:"committed"`
}

// load offers transactions at a fixed rate, however slowly the nodes answer, and prints the blocks of that time.
func load(args []string) {
	flags := flag.NewFlagSet("load", flag.ExitOnError)
	rate := flags.Int("rate", 100, "transactions a second")
	duration := flags.Duration("duration", 15*time.Second, "how long to send")
	rpc := flags.String("rpc", "", "URLs of the nodes, separated by commas")
	must(flags.Parse(args))

	urls := strings.Split(*rpc, ",")
	height, err := heightAt(urls[0])
	must(err)
	began := time.Now()
	go send(urls, *rate, int(float64(*rate)*duration.Seconds()), began)
	must(json.NewEncoder(os.Stdout).Encode(follow(urls[0], height+1, began, *duration)))
}

// send gives each transaction to the next node when it is due.
func send(urls []string, rate, count int, began time.Time) {
	queues := make([]chan int, len(urls))
	for node, url := range urls {
		queues[node] = make(chan int, count)
		for range sendersPerNode {
			go func() {
				for index := range queues[node] {
					submit(url, transaction(strconv.Itoa(index)))
				}
			}()
		}
	}
	for index := range count {
		time.Sleep(time.Until(began.Add(time.Duration(index) * time.Second / time.Duration(rate))))
		queues[index%len(urls)] <- index
	}
}

// follow returns the blocks from the height next on that appear within the duration.
func follow(url string, next int64, began time.Time, duration time.Duration) []block {
	blocks, committed := []block{}, 0
	for ; time.Since(began) < duration; time.Sleep(pollInterval) {
		height, err := heightAt(url)
		if err != nil {
			continue
		}
		atMs := time.Since(began).Milliseconds()
		for ; next <= height; next++ {
			var answer struct {
				Result struct {
					Metas []struct {
						Count int `json:"num_txs,string"`
					} `json:"block_metas"`
				}
			}
			err := get(fmt.Sprintf("%s/blockchain?minHeight=%d&maxHeight=%d", url, next, next), &answer)
			if err != nil || len(answer.Result.Metas) == 0 {
				break
			}
			committed += answer.Result.Metas[0].Count
			blocks = append(blocks, block{atMs, committed})
		}
	}
	return blocks
}

// submit sends a transaction once. One that the node refuses stays in the backlog.
func submit(url string, tx []byte) {
	request := `{"jsonrpc":"2.0","id":1,"method":"broadcast_tx_sync","params":{"tx":"` + base64.StdEncoding.EncodeToString(tx) + `"}}`
	response, err := client.Post(url, "application/json", strings.NewReader(request))
	if err != nil {
		return
	}
	defer response.Body.Close()
	// The connection is reused only after the answer was read.
	_, _ = io.Copy(io.Discard, response.Body)
}

func heightAt(url string) (int64, error) {
	var answer struct {
		Result struct {
			SyncInfo struct {
				Height string `json:"latest_block_height"`
			} `json:"sync_info"`
		}
	}
	if err := get(url+"/status", &answer); err != nil {
		return 0, err
	}
	return strconv.ParseInt(answer.Result.SyncInfo.Height, 10, 64)
}

func get(url string, answer any) error {
	response, err := client.Get(url)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	return json.NewDecoder(response.Body).Decode(answer)
}
