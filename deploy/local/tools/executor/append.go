package main

import (
	"archive/tar"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"github.com/osscontainertools/kaniko/cmd/executor/cmd"
	"github.com/osscontainertools/kaniko/pkg/config"
	"github.com/osscontainertools/kaniko/pkg/executor"
	"github.com/osscontainertools/kaniko/pkg/image/remote"
	"github.com/osscontainertools/kaniko/pkg/logging"
	"github.com/spf13/cobra"
)

// awaitProof waits for the first stage, which runs beside this one. That stage writes a byte to the FIFO when it has succeeded.
func awaitProof(path string) error {
	_ = syscall.Mkfifo(path, 0o600) // the writer may have been first
	pipe, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NOFOLLOW, 0)
	if err != nil {
		return err
	}
	defer pipe.Close()
	if _, err := pipe.Read(make([]byte, 1)); err != nil {
		return errors.New("nothing is pushed, because container compile has failed")
	}
	return nil
}

// readRegular follows no link: the first stage makes the file, and must not reach the registry's password.
func readRegular(path string) ([]byte, error) {
	file, err := os.OpenFile(path, os.O_RDONLY|syscall.O_NOFOLLOW|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	if info, err := file.Stat(); err != nil || !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	return io.ReadAll(file)
}

// addFile returns the image with one more layer, which has the content of file at path.
func addFile(image v1.Image, file, path string) (v1.Image, error) {
	content, err := readRegular(file)
	if err != nil {
		return nil, err
	}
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
	if err := executor.DoPush(image, options); err != nil {
		return v1.Hash{}, fmt.Errorf("error pushing image: %w", err)
	}
	return image.Digest()
}

// push pushes an index if base is one. Only Kaniko's own pull knows the flags for a platform and for mirrors, and it returns one image.
func push(options *config.KanikoOptions, base string, hasPlatform bool, change edit) (v1.Hash, error) {
	if err := executor.CheckPushPermissions(options); err != nil {
		return v1.Hash{}, fmt.Errorf("error checking push permissions: %w", err)
	}
	if hasPlatform || len(options.RegistryMaps) > 0 {
		return pushImage(options, base, change)
	}
	index, err := pullIndex(options, base)
	if err != nil {
		return v1.Hash{}, fmt.Errorf("error pulling image %s: %w", base, err)
	}
	if index == nil {
		return pushImage(options, base, change)
	}
	if index, err = editIndex(index, change); err != nil {
		return v1.Hash{}, err
	}
	if err := pushIndex(options, index); err != nil {
		return v1.Hash{}, fmt.Errorf("error pushing image: %w", err)
	}
	return index.Digest()
}

// appendCommand does what "FROM base" and "COPY file path" do, without root: it unpacks nothing. It takes Kaniko's flags.
// It records no time, so equal inputs give an equal digest.
func appendCommand() *cobra.Command {
	options := &config.KanikoOptions{}
	command := &cobra.Command{
		Use:                "append BASE FILE PATH",
		Args:               cobra.ExactArgs(3),
		SilenceUsage:       true,
		SilenceErrors:      true,
		FParseErrWhitelist: cobra.FParseErrWhitelist{UnknownFlags: true}, // such as --verbosity
		RunE: func(_ *cobra.Command, args []string) error {
			if err := logging.Configure(logging.DefaultLevel, logging.FormatColor, false); err != nil {
				return err
			}
			hasPlatform, digestFile := options.CustomPlatform != "", options.DigestFile
			options.DigestFile = "" // Kaniko would write it before the push
			cmd.ValidateFlags(options)
			digest, err := push(options, args[0], hasPlatform, func(image v1.Image) (v1.Image, error) {
				image, err := addFile(image, args[1], args[2])
				if err != nil {
					return nil, err
				}
				return addLabels(image, options.Labels)
			})
			if err != nil || digestFile == "" {
				return err
			}
			return os.WriteFile(digestFile, []byte(digest.String()), 0o644)
		},
	}
	cmd.AddKanikoOptionsFlags(command, options)
	return command
}
