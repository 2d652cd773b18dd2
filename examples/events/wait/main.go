// Waits for a rollout of $API in $NAMESPACE that ends after $SINCE (RFC 3339), and prints its event.
package main

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"log"
	"os"
	"regexp"
	"time"

	"github.com/nats-io/nats.go"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ca := x509.NewCertPool()
	ca.AppendCertsFromPEM([]byte(os.Getenv("NATS_CA_PEM")))
	bus := must(nats.Connect(os.Getenv("NATS_URL"), nats.Secure(&tls.Config{RootCAs: ca}), nats.UserInfo(os.Getenv("NATS_USER"), os.Getenv("NATS_PASSWORD"))))
	since := nats.StartTime(must(time.Parse(time.RFC3339, os.Getenv("SINCE"))))
	events := must(must(bus.JetStream()).SubscribeSync("evt.*.*."+os.Getenv("NAMESPACE")+"."+os.Getenv("API"), nats.BindStream("EVT"), nats.OrderedConsumer(), since))
	for {
		event := must(events.NextMsg(10 * time.Minute))
		var data struct{ Current bool } // of deploy.ready: the gateway has the latest edit
		if json.Unmarshal(event.Data, &data) == nil && data.Current {
			must(os.Stdout.Write(append(event.Data, '\n')))
			return
		}
		if regexp.MustCompile(`\.(rejected|failed|degraded)$`).MatchString(event.Header.Get("ce-type")) {
			log.Fatalf("%s: %s", event.Subject, event.Data)
		}
	}
}
