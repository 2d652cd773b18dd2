package main

import (
	"errors"
	"fmt"
	"os"
	"regexp"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
)

// Registries have no common error code for it. builder-svc/build/state.c looks for the same words.
var immutableRefusal = regexp.MustCompile(`(?i)immutab|does not allow updating`)

// keepImmutable returns the digest of a tag that the registry has refused to replace, and otherwise the failure.
// The tag has the hash of its inputs, so its image is as good. With a workload identity, builder-svc could not look it up.
func keepImmutable(o order, tag string, failure error) (v1.Hash, error) {
	if !immutableRefusal.MatchString(failure.Error()) {
		return v1.Hash{}, failure
	}
	reference, access, err := locate(o.options, tag, o.options.Insecure)
	if err != nil {
		return v1.Hash{}, failure
	}
	found, err := remote.Get(reference, access...)
	if err != nil {
		return v1.Hash{}, errors.New(failure.Error()) // printed again: the lookup has logged, and the cause must stand last
	}
	fmt.Fprintf(os.Stderr, "The tag %s is immutable, so its image %s is used\n", tag, found.Digest)
	return found.Digest, nil
}
