// The operator's program in the build image, beside Kaniko's executor. Its name selects what it does:
//
//	build  BASE FILE PATH [FLAG...]   puts FILE at PATH of the build context, and runs the executor for each platform of BASE
//	append BASE FILE PATH [FLAG...]   adds FILE to BASE at PATH, without the executor and without root
//	docker-credential-*               the credential helpers that Kaniko links
//
// The flags are those of the executor.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	ecr "github.com/awslabs/amazon-ecr-credential-helper/ecr-login"
	"github.com/docker/docker-credential-helpers/credentials"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	acr "github.com/osscontainertools/docker-credential-acr/pkg/credhelper"
	"github.com/osscontainertools/kaniko/cmd/executor/cmd"
	"github.com/osscontainertools/kaniko/pkg/config"
	"github.com/osscontainertools/kaniko/pkg/logging"
	"github.com/spf13/cobra"
)

// An order is the image that a command has to push.
type order struct {
	base       string
	index      v1.ImageIndex // of base; nil: one image is built
	content    []byte
	path       string
	flags      []string
	options    *config.KanikoOptions // the parsed flags, without digestFile
	digestFile string
}

func readOrder(args []string) (o order, err error) {
	if len(args) < 3 {
		return o, errors.New("expected BASE FILE PATH, and flags of Kaniko")
	}
	o = order{base: args[0], path: args[2], flags: args[3:], options: &config.KanikoOptions{}}
	parser := &cobra.Command{FParseErrWhitelist: cobra.FParseErrWhitelist{UnknownFlags: true}} // such as --verbosity
	cmd.AddKanikoOptionsFlags(parser, o.options)
	if err := parser.ParseFlags(o.flags); err != nil {
		return o, err
	}
	if len(o.options.Destinations) == 0 {
		return o, errors.New("--destination is missing")
	}
	if o.content, err = readRegular(args[1]); err != nil {
		return o, err
	}
	o.digestFile, o.options.DigestFile = o.options.DigestFile, ""
	hasPlatform := o.options.CustomPlatform != "" || o.options.CustomPlatformDeprecated != ""
	cmd.ValidateFlags(o.options)
	awaitRegistry(o.options)
	// Only Kaniko's own pull knows the flags for a platform and for mirrors, and it returns one image.
	if hasPlatform || len(o.options.RegistryMaps) > 0 {
		return o, nil
	}
	if o.index, err = pullIndex(o.options, o.base); err != nil {
		return o, fmt.Errorf("error pulling image %s: %w", o.base, err)
	}
	return o, nil
}

// run writes --digest-file after the push, where Kaniko writes it before. The file is the termination message of the container,
// and kubelet reports the log of a failed push only if that message is empty.
func run(push func(order) (v1.Hash, error), args []string) error {
	// Before the flags are read: the first stage waits until the pipe is open.
	if pipe := os.Getenv("PROOF_PIPE"); pipe != "" {
		if err := awaitProof(pipe); err != nil {
			return err
		}
	}
	if err := logging.Configure(logging.DefaultLevel, logging.FormatColor, false); err != nil {
		return err
	}
	o, err := readOrder(args)
	if err != nil {
		return err
	}
	digest, err := push(o)
	if err != nil {
		digest, err = keepImmutable(o, o.options.Destinations[0], err)
	}
	if err != nil || o.digestFile == "" {
		return err
	}
	return os.WriteFile(o.digestFile, []byte(digest.String()), 0o644)
}

func main() {
	var err error
	switch name := filepath.Base(os.Args[0]); name {
	case "docker-credential-ecr-login":
		credentials.Serve(ecr.NewECRHelper(ecr.WithLogger(io.Discard)))
	case "docker-credential-acr-env":
		credentials.Serve(acr.NewACRCredentialsHelper())
	case "append":
		err = run(appendFile, os.Args[1:])
	case "build":
		err = run(build, os.Args[1:])
	default:
		err = fmt.Errorf("this program is called %q: call it by a link named build or append", name)
	}
	if err == nil {
		return
	}
	if _, isPrinted := err.(printedError); !isPrinted {
		fmt.Fprintln(os.Stderr, "Error:", err)
	}
	os.Exit(1)
}
