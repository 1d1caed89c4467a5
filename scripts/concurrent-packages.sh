#!/usr/bin/env bash
# Usage: scripts/concurrent-packages.sh
# Prints the packages of the product that start a goroutine, or have a channel, a lock or an atomic value.
set -euo pipefail
cd "$(dirname "$0")/.."

grep -rlP --include='*.go' --exclude='*_test.go' --exclude-dir=testdata \
	'^\s*go (func\b|[\w.]+[(\[])|\bmake\(chan\b|"(sync|sync/atomic|golang\.org/x/sync/\w+)"$' cmd internal |
	sed 's|^|./|; s|/[^/]*$||' | LC_ALL=C sort -u
