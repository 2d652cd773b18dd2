// cert-manager's solver for HTTP-01, with the flags that its controller passes.
// Its own main package is a nested module, which Go's module proxies do not have.
package main

import (
	"flag"
	"log"

	"github.com/cert-manager/cert-manager/pkg/issuer/acme/http/solver"
	"k8s.io/klog/v2"
)

func main() {
	var s solver.HTTP01Solver
	flag.IntVar(&s.ListenPort, "listen-port", 8089, "the port to listen on")
	flag.StringVar(&s.Domain, "domain", "", "the host of the challenge")
	flag.StringVar(&s.Token, "token", "", "the token of the challenge")
	flag.StringVar(&s.Key, "key", "", "the response to the challenge")
	flag.Parse()
	log.Fatal(s.Listen(klog.Background()))
}
