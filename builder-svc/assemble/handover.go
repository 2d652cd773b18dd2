package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
)

// awaitProof waits for the first stage, which runs beside this one. That stage writes a byte to the FIFO when it has succeeded.
func awaitProof(path string) error {
	mask := syscall.Umask(0)        // the writer may be another user
	_ = syscall.Mkfifo(path, 0o666) // and may have been first
	syscall.Umask(mask)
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
