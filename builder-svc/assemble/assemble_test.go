package main

import (
	"archive/tar"
	"crypto/rand"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/random"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func same[T comparable](t *testing.T, want, got T) {
	t.Helper()
	if want != got {
		t.Fatalf("got %v, expected %v", got, want)
	}
}

func failsWith(t *testing.T, text string, err error) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), text) {
		t.Fatalf("got %v, expected an error with %q", err, text)
	}
}

func indexOf(kind types.MediaType, platforms ...string) v1.ImageIndex {
	index := mutate.IndexMediaType(empty.Index, kind)
	for _, platform := range platforms {
		entry := v1.Descriptor{Platform: must(v1.ParsePlatform(platform))}
		index = mutate.AppendManifests(index, mutate.IndexAddendum{Add: must(random.Image(16, 1)), Descriptor: entry})
	}
	return index
}

// A job has the files of a build in the working directory, and a registry that refuses the tag "immutable".
type job struct{ host string }

func newJob(t *testing.T, base remote.Taggable) job {
	store := registry.New(registry.Logger(log.New(io.Discard, "", 0)))
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPut && strings.HasSuffix(r.URL.Path, "/immutable") {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		store.ServeHTTP(w, r)
	}))
	t.Cleanup(server.Close)
	t.Setenv("DOCKER_CONFIG", t.TempDir())
	t.Chdir(t.TempDir())
	check(os.WriteFile("bundle", []byte("documents"), 0o600))
	// Kaniko remembers images by name, and two tests may get one port.
	j := job{server.Listener.Addr().String() + "/" + strings.ToLower(rand.Text())}
	check(remote.Push(j.tag("gateway:1"), base))
	return j
}

func (j job) tag(image string) name.Tag { return must(name.NewTag(j.host + "/" + image)) }

func (j job) appendAs(image string, flags ...string) error {
	args := []string{j.tag("gateway:1").String(), "bundle", "/etc/bundle", "--destination=" + j.tag(image).String(), "--digest-file=digest"}
	return run(appendFile, append(args, flags...))
}

func writtenDigest() string { return string(must(os.ReadFile("digest"))) }

func TestAppendAddsOneLayerWithTheFile(t *testing.T) {
	base := must(random.Image(16, 1))
	j := newJob(t, base)
	check(j.appendAs("shop:1", "--verbosity=info"))
	image := must(remote.Image(j.tag("shop:1")))
	same(t, must(image.Digest()).String(), writtenDigest())
	layers := must(image.Layers())
	same(t, 2, len(layers))
	same(t, must(base.Manifest()).Layers[0].Digest, must(layers[0].Digest()))
	archive := tar.NewReader(must(layers[1].Uncompressed()))
	header := must(archive.Next())
	same(t, "etc/bundle", header.Name)
	same(t, 0o644, header.Mode)
	same(t, 0, header.ModTime.Unix())
	same(t, "documents", string(must(io.ReadAll(archive))))
}

func TestEqualInputsGiveAnEqualDigest(t *testing.T) {
	j := newJob(t, must(random.Image(16, 1)))
	check(j.appendAs("shop:1"))
	first := writtenDigest()
	check(j.appendAs("bank:2"))
	same(t, first, writtenDigest())
}

func TestTheLayerHasTheFormatOfTheImage(t *testing.T) {
	for manifest, layer := range map[types.MediaType]types.MediaType{
		types.OCIManifestSchema1:    types.OCILayer,
		types.DockerManifestSchema2: types.DockerLayer,
	} {
		image := must(addFile(mutate.MediaType(empty.Image, manifest), nil, "bundle"))
		same(t, layer, must(image.Manifest()).Layers[0].MediaType)
	}
}

func TestLabelsJoinThoseOfTheRuntimeImage(t *testing.T) {
	base := must(addLabels(empty.Image, []string{"vendor=us", "title=gateway"}))
	labels := must(must(addLabels(base, []string{"title=a=b"})).ConfigFile()).Config.Labels
	same(t, "us", labels["vendor"])
	same(t, "a=b", labels["title"])
	_, err := addLabels(base, []string{"title"})
	failsWith(t, "use key=value", err)
}

func TestAnIndexKeepsItsFormatAndItsImagesForLinux(t *testing.T) {
	for _, kind := range []types.MediaType{types.OCIImageIndex, types.DockerManifestList} {
		j := newJob(t, indexOf(kind, "linux/amd64", "unknown/unknown", "windows/amd64", "linux/arm64"))
		check(j.appendAs("shop:1"))
		index := must(remote.Index(j.tag("shop:1")))
		same(t, kind, must(index.MediaType()))
		same(t, must(index.Digest()).String(), writtenDigest())
		var platforms []string
		for _, entry := range must(index.IndexManifest()).Manifests {
			platforms = append(platforms, entry.Platform.String())
			same(t, 2, len(must(must(index.Image(entry.Digest)).Layers())))
		}
		same(t, "linux/amd64 linux/arm64", strings.Join(platforms, " "))
	}
}

func TestAnIndexWithoutLinuxIsRefused(t *testing.T) {
	failsWith(t, "no image for Linux", newJob(t, indexOf(types.OCIImageIndex, "windows/amd64")).appendAs("shop:1"))
}

func TestAChosenPlatformGivesOneImage(t *testing.T) {
	j := newJob(t, indexOf(types.OCIImageIndex, "linux/amd64", "linux/arm64"))
	check(j.appendAs("shop:1", "--custom-platform=linux/arm64"))
	same(t, true, must(remote.Head(j.tag("shop:1"))).MediaType.IsImage())
}

func TestAFailedPushWritesNoDigest(t *testing.T) {
	for _, base := range []remote.Taggable{must(random.Image(16, 1)), indexOf(types.OCIImageIndex, "linux/amd64")} {
		failsWith(t, "error pushing image", newJob(t, base).appendAs("shop:immutable"))
		_, err := os.Stat("digest")
		failsWith(t, "no such file", err)
	}
}

func TestMissingArgumentsAreNamed(t *testing.T) {
	failsWith(t, "expected BASE FILE PATH", run(appendFile, []string{"base", "file"}))
	failsWith(t, "--destination is missing", run(appendFile, []string{"base", "file", "path"}))
}

func TestThePlatformsTagFitsAndKeepsTheHash(t *testing.T) {
	arm := &v1.Platform{Architecture: "arm", Variant: "v7"}
	same(t, "host:5000/shop:1-armv7", platformTag("host:5000/shop:1", arm))
	tag := func(n int) string { return "host:5000/shop:" + strings.Repeat("x", n) + "-0123456789ab" }
	for _, n := range []int{109, 110, 115} {
		same(t, tag(109)+"-armv7", platformTag(tag(n), arm))
	}
}

func TestOnlyARegularFileIsRead(t *testing.T) {
	t.Chdir(t.TempDir())
	check(os.WriteFile("file", nil, 0o600))
	check(os.Symlink("file", "link"))
	check(syscall.Mkfifo("pipe", 0o600))
	for path, text := range map[string]string{"link": "symbolic links", "pipe": "not a regular file", ".": "not a regular file"} {
		_, err := readRegular(path)
		failsWith(t, text, err)
	}
}

func TestNothingIsPushedWithoutTheProofOfTheFirstStage(t *testing.T) {
	j := newJob(t, must(random.Image(16, 1)))
	appendAfter := func(proof string) error {
		pipe := filepath.Join(t.TempDir(), "proof")
		t.Setenv("PROOF_PIPE", pipe)
		check(syscall.Mkfifo(pipe, 0o600))
		go func() { check(os.WriteFile(pipe, []byte(proof), 0)) }()
		return j.appendAs("shop:1")
	}
	failsWith(t, "container compile has failed", appendAfter(""))
	_, err := remote.Head(j.tag("shop:1"))
	failsWith(t, "404", err)
	check(appendAfter("1"))
	must(remote.Head(j.tag("shop:1")))
}

func TestABuildWaitsUntilTheRegistryAcceptsConnections(t *testing.T) {
	// A socket that is bound but does not listen keeps its port, and refuses connections.
	socket := must(syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0))
	check(syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}))
	file := os.NewFile(uintptr(socket), "registry")
	defer file.Close()
	destination := fmt.Sprintf("127.0.0.1:%d/shop:1", must(syscall.Getsockname(socket)).(*syscall.SockaddrInet4).Port)
	server := http.Server{Handler: registry.New(registry.Logger(log.New(io.Discard, "", 0)))}
	defer server.Close()
	j := newJob(t, must(random.Image(16, 1)))

	defer time.AfterFunc(4*registryPollInterval, func() {
		check(syscall.Listen(socket, syscall.SOMAXCONN))
		_ = server.Serve(must(net.FileListener(file)))
	}).Stop()
	check(run(appendFile, []string{j.tag("gateway:1").String(), "bundle", "/etc/bundle", "--destination=" + destination, "--digest-file=digest"}))
	same(t, must(remote.Head(must(name.NewTag(destination)))).Digest.String(), writtenDigest())
}
