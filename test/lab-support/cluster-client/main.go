// A client in a pod: ten times a second it asks for a name, an HTTP service and the API, each over a connection of its
// own. It prints a line for each failure, and every second a line of counts.
// A failure lists how far the request came, and whether the client itself stood still meanwhile.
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
	Round  int64          `json:"round"`
	AtMs   int64          `json:"atMs"`
	TookMs int64          `json:"tookMs"`
	Error  string         `json:"error,omitempty"`
	Course []string       `json:"course,omitempty"`
	Counts map[string]int `json:"counts,omitempty"`
}

// What happened during one request.
type course struct {
	sync.Mutex
	began  time.Time
	events []string
}

func (c *course) note(what string) {
	c.Lock()
	defer c.Unlock()
	c.events = append(c.events, fmt.Sprintf("%s at %d ms", what, time.Since(c.began).Milliseconds()))
}

func (c *course) trace() *httptrace.ClientTrace {
	noteOK := func(what string, err error) {
		if err == nil {
			c.note(what)
		}
	}
	return &httptrace.ClientTrace{
		DNSDone:              func(info httptrace.DNSDoneInfo) { noteOK("resolved", info.Err) },
		ConnectDone:          func(_, _ string, err error) { noteOK("connected", err) },
		TLSHandshakeDone:     func(_ tls.ConnectionState, err error) { noteOK("TLS", err) },
		WroteRequest:         func(info httptrace.WroteRequestInfo) { noteOK("sent", info.Err) },
		GotFirstResponseByte: func() { c.note("answered") },
	}
}

var (
	rounds atomic.Int64
	lock   sync.Mutex
	counts = map[string]int{}
	out    = json.NewEncoder(os.Stdout)
)

func main() {
	if len(os.Args) < 3 {
		fmt.Fprintln(os.Stderr, "usage: client NAME URL [KIND_TO_LEAVE_OUT]")
		os.Exit(2)
	}
	name, url := os.Args[1], os.Args[2]
	tries := map[string]func(context.Context) error{
		"dns": func(ctx context.Context) error { return resolve(ctx, name) },
		"http": func(ctx context.Context) error {
			return send(ctx, newClient(nil), url)
		},
		"api": func(ctx context.Context) error { return askAPI(ctx, "/api/v1/namespaces/default") },
	}
	delete(tries, strings.Join(os.Args[3:], ""))
	for range time.Tick(every) {
		round := rounds.Load()
		for kind, try := range tries {
			go attempt(kind, round, try)
		}
		if rounds.Add(1)%10 == 0 {
			say(line{Kind: "counts", AtMs: time.Now().UnixMilli()})
		}
	}
}

func attempt(kind string, round int64, try func(context.Context) error) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	began, firstRound := time.Now(), rounds.Load()
	seen := course{began: began}
	err := try(httptrace.WithClientTrace(ctx, seen.trace()))
	took := time.Since(began)
	// The ticker drops rounds while this process gets no processor.
	if missed := took - time.Duration(rounds.Load()-firstRound)*every; missed > time.Second {
		seen.note(fmt.Sprintf("the client had stood still for %d ms", missed.Milliseconds()))
	}
	lock.Lock()
	counts[kind]++
	lock.Unlock()
	if err != nil {
		seen.Lock()
		defer seen.Unlock()
		say(line{
			Kind: kind, Round: round, AtMs: began.UnixMilli(), TookMs: took.Milliseconds(),
			Error: err.Error(), Course: seen.events,
		})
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

func send(ctx context.Context, client *http.Client, url string) error {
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
func askAPI(ctx context.Context, path string) error {
	var names atomic.Value
	names.Store([]string{})
	trace := &httptrace.ClientTrace{TLSHandshakeDone: func(state tls.ConnectionState, err error) {
		if err == nil {
			names.Store(state.PeerCertificates[0].DNSNames)
		}
	}}
	if err := send(httptrace.WithClientTrace(ctx, trace), apiClient(), apiServer+path); err != nil {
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
	return newClient(&tls.Config{RootCAs: pool})
}

// Requests that share a resolver wait for the same question, so one lost packet would count as many failures.
func newClient(config *tls.Config) *http.Client {
	dialer := net.Dialer{Resolver: &net.Resolver{PreferGo: true}}
	transport := http.Transport{DisableKeepAlives: true, DialContext: dialer.DialContext, TLSClientConfig: config}
	return &http.Client{Transport: &transport}
}
