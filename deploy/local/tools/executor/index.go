package main

import (
	"errors"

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

// editIndex returns an index of the changed images. It leaves out attestations, which describe the unchanged ones.
func editIndex(base v1.ImageIndex, change edit) (v1.ImageIndex, error) {
	manifest, err := base.IndexManifest()
	if err != nil {
		return nil, err
	}
	var entries []mutate.IndexAddendum
	for _, entry := range manifest.Manifests {
		if !entry.MediaType.IsImage() || entry.Platform == nil || entry.Platform.OS != "linux" {
			continue
		}
		image, err := base.Image(entry.Digest)
		if err != nil {
			return nil, err
		}
		if image, err = change(image); err != nil {
			return nil, err
		}
		entries = append(entries, mutate.IndexAddendum{Add: image, Descriptor: v1.Descriptor{Platform: entry.Platform}})
	}
	if len(entries) == 0 {
		return nil, errors.New("the index of the runtime image has no image for Linux")
	}
	kind, err := base.MediaType()
	return mutate.AppendManifests(mutate.IndexMediaType(empty.Index, kind), entries...), err
}

func pushIndex(options *config.KanikoOptions, index v1.ImageIndex) error {
	for _, destination := range options.Destinations {
		reference, access, err := locate(options, destination, options.Insecure)
		if err != nil {
			return err
		}
		write := func() error { return remote.WriteIndex(reference, index, access...) }
		if err := util.Retry(write, options.PushRetry, retryDelayMs); err != nil {
			return err
		}
	}
	return nil
}
