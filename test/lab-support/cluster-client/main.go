// A client in a pod: ten times a second it asks for a name, an HTTP service and the API, each over a connection of its own. It prints a line for each failure, and every second a line of counts.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const (
	every     = 100 * time.Millisecond
	patience  = 5 * time.Second
	account   = "/var/run/secrets/kubernetes.io/serviceaccount/"
	apiServer = "https://kubernetes.default.svc"
)

type line struct {
	Kind   string         `json:"kind"`
	AtMs   int64          `json:"atMs"`
	TookMs int64          `json:"tookMs"`
	Error  string         `json:"error,omitempty"`
	Counts map[string]int `json:"counts,omitempty"`
}

var (
	lock   sync.Mutex
	counts = map[string]int{}
	out    = json.NewEncoder(os.Stdout)
)

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: client NAME URL")
		os.Exit(2)
	}
	name, url := os.Args[1], os.Args[2]
	tries := map[string]func(context.Context) error{
		"dns": func(ctx context.Context) error { return resolve(ctx, name) },
		"http": func(ctx context.Context) error {
			return get(ctx, &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}, url)
		},
		"api": readAPI,
	}
	rounds := 0
	for range time.Tick(every) {
		for kind, try := range tries {
			go attempt(kind, try)
		}
		if rounds++; rounds%10 == 0 {
			say(line{Kind: "counts", AtMs: time.Now().UnixMilli()})
		}
	}
}

func attempt(kind string, try func(context.Context) error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	began := time.Now()
	err := try(ctx)
	lock.Lock()
	counts[kind]++
	lock.Unlock()
	if err != nil {
		say(line{Kind: kind, AtMs: began.UnixMilli(), TookMs: time.Since(began).Milliseconds(), Error: err.Error()})
	}
}

func say(words line) {
	lock.Lock()
	defer lock.Unlock()
	if words.Kind == "counts" {
		words.Counts = counts
	}
	_ = out.Encode(words)
}

// One question to the servers of the pod, without a search path.
func resolve(ctx context.Context, name string) error {
	resolver := net.Resolver{PreferGo: true}
	_, err := resolver.LookupHost(ctx, name+".")
	return err
}

func get(ctx context.Context, client *http.Client, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return err
	}
	if strings.HasPrefix(url, apiServer) {
		token, err := os.ReadFile(account + "token")
		if err != nil {
			return err
		}
		request.Header.Set("Authorization", "Bearer "+string(token))
	}
	response, err := client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if _, err := io.Copy(io.Discard, response.Body); err != nil {
		return err
	}
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("status %d", response.StatusCode)
	}
	return nil
}

// The service hides which API server answers. Its certificate shows that, so errors begin with the names in it.
func readAPI(ctx context.Context) error {
	var names atomic.Value
	names.Store([]string{})
	trace := &httptrace.ClientTrace{TLSHandshakeDone: func(state tls.ConnectionState, err error) {
		if err == nil {
			names.Store(state.PeerCertificates[0].DNSNames)
		}
	}}
	if err := get(httptrace.WithClientTrace(ctx, trace), apiClient(), apiServer+"/api/v1/namespaces/default"); err != nil {
		return fmt.Errorf("%v %w", names.Load(), err)
	}
	return nil
}

// Reads the authority for each request: it may be replaced.
func apiClient() *http.Client {
	pool := x509.NewCertPool()
	if ca, err := os.ReadFile(account + "ca.crt"); err == nil {
		pool.AppendCertsFromPEM(ca)
	}
	return &http.Client{Transport: &http.Transport{DisableKeepAlives: true, TLSClientConfig: &tls.Config{RootCAs: pool}}}
}
