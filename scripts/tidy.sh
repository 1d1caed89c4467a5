#!/usr/bin/env bash
# Lets go.mod require the module api at the last commit that changed it, and tidies go.mod and go.sum.
# Go reads that commit from this repository, because the commit need not be published yet.
set -euo pipefail
cd "$(dirname "$0")/.."
repository=github.com/drover-project/drover

if [ -n "$(git status --porcelain -- api)" ]; then
	echo "api has changes that are not committed. Commit them first: go.mod can only name a commit." >&2
	exit 1
fi
if [ "$(git rev-parse --is-shallow-repository)" = true ]; then
	echo "The clone lacks the history of api. Run: git fetch --unshallow" >&2
	exit 1
fi
export GOWORK=off GOPRIVATE=$repository
export GIT_CONFIG_COUNT=1 GIT_CONFIG_KEY_0=url.file://$PWD.insteadOf GIT_CONFIG_VALUE_0=https://$repository
version=$(cd / && go list -m -f '{{.Version}}' "$repository/api@$(git -C "$OLDPWD" log -1 --format=%H -- api)")
go mod edit -require="$repository/api@$version"
go mod tidy
