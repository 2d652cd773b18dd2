package main

import (
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/google/go-containerregistry/pkg/v1/remote/transport"
	"github.com/osscontainertools/kaniko/pkg/config"
	"github.com/osscontainertools/kaniko/pkg/util"
)

const (
	registryTimeout      = 15 * time.Second
	registryPollInterval = 250 * time.Millisecond
)

// awaitRegistry waits for as long as the destination's registry refuses connections, up to a timeout. It leaves errors to the build.
//
// A NetworkPolicy admits a new pod only after its controller has learned the pod's address, which can take seconds.
// Repeating the Job would not help, because every attempt has a new pod.
func awaitRegistry(options *config.KanikoOptions) {
	reference, _, err := locate(options, options.Destinations[0], options.Insecure)
	if err != nil {
		return
	}
	registry := reference.Context().Registry
	client, err := util.MakeTransport(options.RegistryOptions, registry.RegistryStr())
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), registryTimeout)
	defer cancel()
	for ctx.Err() == nil {
		if _, err := transport.Ping(ctx, registry, client); !errors.Is(err, syscall.ECONNREFUSED) {
			return
		}
		time.Sleep(registryPollInterval)
	}
}
