package main

import (
	"errors"
	"fmt"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/osscontainertools/kaniko/pkg/config"
	"github.com/osscontainertools/kaniko/pkg/creds"
	"github.com/osscontainertools/kaniko/pkg/util"
)

const retryDelayMs = 1000 // as in Kaniko

// locate returns the reference of an image, and the credentials and TLS settings that Kaniko uses for its registry.
func locate(options *config.KanikoOptions, image string, isInsecure bool) (name.Reference, []remote.Option, error) {
	reference, err := name.ParseReference(image, name.WeakValidation)
	if err != nil {
		return nil, nil, err
	}
	registry := reference.Context().RegistryStr()
	if isInsecure || options.InsecureRegistries.Contains(registry) {
		if reference, err = name.ParseReference(image, name.WeakValidation, name.Insecure); err != nil {
			return nil, nil, err
		}
	}
	transport, err := util.MakeTransport(options.RegistryOptions, registry)
	return reference, []remote.Option{remote.WithTransport(transport), remote.WithAuthFromKeychain(creds.GetKeychain(&options.RegistryOptions))}, err
}

// pullIndex returns nil if base is a single image.
func pullIndex(options *config.KanikoOptions, base string) (v1.ImageIndex, error) {
	reference, access, err := locate(options, base, options.InsecurePull)
	if err != nil {
		return nil, err
	}
	get := func() (*remote.Descriptor, error) { return remote.Get(reference, access...) }
	found, err := util.RetryWithResult(get, options.ImageDownloadRetry, retryDelayMs)
	if err != nil || !found.MediaType.IsIndex() {
		return nil, err
	}
	return found.ImageIndex()
}

// An imageMaker returns the API's image for an entry of the runtime image's index.
type imageMaker func(v1.Descriptor) (v1.Image, error)

// joinIndex keeps the format of base, as the images do. It leaves out attestations, which describe the runtime image.
func joinIndex(base v1.ImageIndex, makeImage imageMaker) (v1.ImageIndex, error) {
	manifest, err := base.IndexManifest()
	if err != nil {
		return nil, err
	}
	kind, err := base.MediaType()
	if err != nil {
		return nil, err
	}
	var entries []mutate.IndexAddendum
	for _, entry := range manifest.Manifests {
		if !entry.MediaType.IsImage() || entry.Platform == nil || entry.Platform.OS != "linux" {
			continue
		}
		image, err := makeImage(entry)
		if err != nil {
			return nil, err
		}
		entries = append(entries, mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: entry.Platform}})
	}
	if len(entries) == 0 {
		return nil, errors.New("the index of the runtime image has no image for Linux")
	}
	return mutate.AppendManifests(mutate.IndexMediaType(empty.Index, kind), entries...), nil
}

// pushIndex pushes an index with an image for each platform of the runtime image.
func pushIndex(o order, makeImage imageMaker) (v1.Hash, error) {
	index, err := joinIndex(o.index, makeImage)
	if err != nil {
		return v1.Hash{}, err
	}
	for _, destination := range o.options.Destinations {
		reference, access, err := locate(o.options, destination, o.options.Insecure)
		if err != nil {
			return v1.Hash{}, err
		}
		write := func() error { return remote.WriteIndex(reference, index, access...) }
		if err := util.Retry(write, o.options.PushRetry, retryDelayMs); err != nil {
			return v1.Hash{}, fmt.Errorf("error pushing image: %w", err)
		}
	}
	return index.Digest()
}
