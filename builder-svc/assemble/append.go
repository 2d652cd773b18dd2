package main

import (
	"archive/tar"
	"bytes"
	"fmt"
	"io"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"github.com/osscontainertools/kaniko/pkg/config"
	"github.com/osscontainertools/kaniko/pkg/executor"
	"github.com/osscontainertools/kaniko/pkg/image/remote"
	"github.com/osscontainertools/kaniko/pkg/timing"
)

// addFile returns the image with one more layer, which has content at path.
func addFile(image v1.Image, content []byte, path string) (v1.Image, error) {
	var archive bytes.Buffer
	writer := tar.NewWriter(&archive)
	if err := writer.WriteHeader(&tar.Header{Name: strings.TrimPrefix(path, "/"), Mode: 0o644, Size: int64(len(content))}); err != nil {
		return nil, err
	}
	_, _ = writer.Write(content) // a buffer does not fail
	_ = writer.Close()
	kind := types.DockerLayer
	if manifest, _ := image.MediaType(); manifest == types.OCIManifestSchema1 {
		kind = types.OCILayer
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(archive.Bytes())), nil }
	layer, err := tarball.LayerFromOpener(open, tarball.WithMediaType(kind))
	if err != nil {
		return nil, err
	}
	return mutate.AppendLayers(image, layer)
}

// addLabels returns the image with labels of the form key=value.
func addLabels(image v1.Image, labels []string) (v1.Image, error) {
	file, err := image.ConfigFile()
	if err != nil {
		return nil, err
	}
	settings := file.Config.DeepCopy()
	if settings.Labels == nil {
		settings.Labels = map[string]string{}
	}
	for _, label := range labels {
		key, value, found := strings.Cut(label, "=")
		if !found {
			return nil, fmt.Errorf("--label is %q: use key=value", label)
		}
		settings.Labels[key] = value
	}
	return mutate.Config(image, *settings)
}

// An edit returns the API's image for a runtime image.
type edit func(v1.Image) (v1.Image, error)

func pushImage(options *config.KanikoOptions, base string, change edit) (v1.Hash, error) {
	image, err := remote.RetrieveRemoteImage(base, options.RegistryOptions, options.CustomPlatform)
	if err != nil {
		return v1.Hash{}, fmt.Errorf("error pulling image %s: %w", base, err)
	}
	if image, err = change(image); err != nil {
		return v1.Hash{}, err
	}
	span := timing.Start("push")
	defer span.End()
	if err := executor.DoPush(&executor.Output{Image: image}, options, span); err != nil {
		return v1.Hash{}, fmt.Errorf("error pushing image: %w", err)
	}
	return image.Digest()
}

// appendFile does what "FROM base" and "COPY file path" do, without root: it unpacks nothing.
// It records no time, so equal inputs give an equal digest.
func appendFile(o order) (v1.Hash, error) {
	change := func(image v1.Image) (v1.Image, error) {
		image, err := addFile(image, o.content, o.path)
		if err != nil {
			return nil, err
		}
		return addLabels(image, o.options.Labels)
	}
	if err := executor.CheckPushPermissions(o.options); err != nil {
		return v1.Hash{}, fmt.Errorf("error checking push permissions: %w", err)
	}
	if o.index == nil {
		return pushImage(o.options, o.base, change)
	}
	return pushIndex(o, func(entry v1.Descriptor) (v1.Image, error) {
		image, err := o.index.Image(entry.Digest)
		if err != nil {
			return nil, err
		}
		return change(image)
	})
}
