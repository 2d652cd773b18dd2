// The program of the build image: Kaniko's executor, the credential helpers that it links, and command "append".
package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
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
	cmd.RootCmd.SilenceUsage, cmd.RootCmd.SilenceErrors = true, true
	if err := cmd.RootCmd.Execute(); err != nil {
		return err
	}
	digest, err := os.ReadFile(early)
	if err != nil {
		return nil // no digest was asked for, or a later argument named another file
	}
	return os.WriteFile(file, digest, 0o644)
}

func main() {
	var err error
	switch filepath.Base(os.Args[0]) {
	case "docker-credential-ecr-login":
		credentials.Serve(ecr.NewECRHelper(ecr.WithLogger(io.Discard)))
	case "docker-credential-acr-env":
		credentials.Serve(acr.NewACRCredentialsHelper())
	case "append":
		err = appendCommand().Execute()
	default:
		err = build()
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "Error:", err)
		os.Exit(1)
	}
}
