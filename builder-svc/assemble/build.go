package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

const (
	executorPath    = "/kaniko/executor"
	executorDigest  = "/kaniko/digest"
	destinationFlag = "--destination="
	maxTag          = 128 // of the distribution specification
	hashInTag       = 13  // the end of an API's tag: a dash and digits of the input hash
)

// A printedError is the last line of the executor, which has printed it.
type printedError string

func (e printedError) Error() string { return string(e) }

// plainCopy matches the Dockerfile that builder-svc writes. An administrator can name another one in kanikoArguments.
var plainCopy = regexp.MustCompile(`^FROM \S+\nCOPY --chown=0:0 \S+ \S+\n$`)

// needsBaseFiles reports whether the executor must unpack the runtime image to run the Dockerfile.
func needsBaseFiles(o order) bool {
	dockerfile, err := os.ReadFile(o.options.DockerfilePath)
	return err != nil || !plainCopy.Match(dockerfile)
}

// execute has Kaniko build and push one image. The context gets a copy of the file, which the first stage cannot change.
func execute(o order, flags []string) (v1.Hash, error) {
	if err := os.MkdirAll(o.options.SrcContext, 0o755); err != nil {
		return v1.Hash{}, err
	}
	if err := os.WriteFile(filepath.Join(o.options.SrcContext, o.path), o.content, 0o644); err != nil {
		return v1.Hash{}, err
	}
	executor := exec.Command(executorPath, slices.Concat(flags, []string{"--digest-file=" + executorDigest})...)
	executor.Dir = "/" // --cleanup deletes the working directory
	if !needsBaseFiles(o) {
		// kaniko.patch adds the first variable. Without the others, the executor would still download and recompress the layers.
		executor.Env = append(os.Environ(), "KANIKO_SKIP_UNPACK=true", "FF_KANIKO_SHARED_BASE_CACHE=false",
			"FF_KANIKO_REPRODUCIBLE_SKIP_BASE_REWRITE=true", "FF_KANIKO_ALIGN_HISTORY=true")
	}
	var log strings.Builder
	executor.Stdin, executor.Stdout, executor.Stderr = os.Stdin, os.Stdout, io.MultiWriter(os.Stderr, &log)
	if err := executor.Run(); executor.ProcessState.ExitCode() > 0 {
		text := strings.TrimSpace(log.String())
		return v1.Hash{}, printedError(text[strings.LastIndex(text, "\n")+1:])
	} else if err != nil {
		return v1.Hash{}, fmt.Errorf("%s: %w", executorPath, err)
	}
	digest, err := os.ReadFile(executorDigest)
	if err != nil {
		return v1.Hash{}, err
	}
	return v1.NewHash(string(digest))
}

// platformTag returns IMAGE:TAG-ARCHITECTURE. Kaniko pushes to tags only, and the API's own tag must never name half of an index.
func platformTag(image string, platform *v1.Platform) string {
	suffix := "-" + platform.Architecture + platform.Variant
	tag := image[strings.LastIndex(image, ":")+1:]
	if excess := len(tag) + len(suffix) - maxTag; excess > 0 {
		hash := len(image) - hashInTag
		image = image[:hash-excess] + image[hash:]
	}
	return image + suffix
}

func executeFor(o order, platform *v1.Platform) (v1.Image, error) {
	destination := platformTag(o.options.Destinations[0], platform)
	flags := slices.DeleteFunc(slices.Clone(o.flags), func(flag string) bool { return strings.HasPrefix(flag, destinationFlag) })
	flags = append(flags, destinationFlag+destination, "--custom-platform="+platform.String())
	if needsBaseFiles(o) {
		flags = append(flags, "--cleanup") // the next platform must not see this one's files
	}
	digest, err := execute(o, flags)
	if err != nil {
		digest, err = keepImmutable(o, destination, err)
	}
	if err != nil {
		return nil, err
	}
	reference, access, err := locate(o.options, destination+"@"+digest.String(), o.options.Insecure)
	if err != nil {
		return nil, err
	}
	return remote.Image(reference, access...)
}

func build(o order) (v1.Hash, error) {
	if o.index == nil {
		return execute(o, o.flags)
	}
	return pushIndex(o, func(entry v1.Descriptor) (v1.Image, error) { return executeFor(o, entry.Platform) })
}
