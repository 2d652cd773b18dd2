// The program of the build image: Kaniko's executor, the credential helpers that it links, and command "append".
package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	ecr "github.com/awslabs/amazon-ecr-credential-helper/ecr-login"
	"github.com/docker/docker-credential-helpers/credentials"
	acr "github.com/osscontainertools/docker-credential-acr/pkg/credhelper"
	"github.com/osscontainertools/kaniko/cmd/executor/cmd"
)

// build runs Kaniko, but writes --digest-file only after the push. The file is the termination message of the container, and
// kubelet reports the log of a failed push only if that message is empty.
func build() error {
	const flag, early = "--digest-file=", "/kaniko/digest"
	file := ""
	for i, argument := range os.Args {
		if strings.HasPrefix(argument, flag+"/dev/") {
			file, os.Args[i] = argument[len(flag):], flag+early
		}
	}
	if err := cmd.RootCmd.Execute(); err != nil {
		return err
	}
	digest, err := os.ReadFile(early)
	if err != nil {
		return nil // no digest was asked for, or a later argument named another file
	}
	return os.WriteFile(file, digest, 0o644)
}

// buildAndAppend has Kaniko run the stage "build" of the Dockerfile, and leaves the last stage to "append". The digest is then
// that of a build without root. Kaniko's --reproducible gives another one, and keeps all layers in memory.
func buildAndAppend(operands []string) error {
	flags := os.Args[1:]
	cmd.RootCmd.SetArgs(slices.Concat(flags, []string{"--target=build", "--no-push", "--digest-file="}))
	if err := cmd.RootCmd.Execute(); err != nil {
		return err
	}
	command := appendCommand()
	command.SetArgs(slices.Concat(operands, flags))
	return command.Execute()
}

func main() {
	var err error
	cmd.RootCmd.SilenceUsage, cmd.RootCmd.SilenceErrors = true, true
	switch filepath.Base(os.Args[0]) {
	case "docker-credential-ecr-login":
		credentials.Serve(ecr.NewECRHelper(ecr.WithLogger(io.Discard)))
	case "docker-credential-acr-env":
		credentials.Serve(acr.NewACRCredentialsHelper())
	case "append":
		// Before the flags are read: the first stage waits until the pipe is open.
		if pipe := os.Getenv("PROOF_PIPE"); pipe != "" {
			err = awaitProof(pipe)
		}
		if err == nil {
			err = appendCommand().Execute()
		}
	default:
		// A variable and no flag, because other builds of Kaniko must ignore it.
		if operands := strings.Fields(os.Getenv("APPEND")); len(operands) > 0 {
			err = buildAndAppend(operands)
		} else {
			err = build()
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}
