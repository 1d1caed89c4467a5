# Included by the Makefile. docs/release.md explains the variables.

##@ Installing and releasing

# Versions of Drover begin with 1.0: clusterctl compares them with those of the provider it replaces (metadata.yaml).
# The pages name the same version, and `make set-version` changes both.
VERSION ?= v1.0.0
DIST ?= $(CURDIR)/dist
# The plugin is built for all of these, the image for those of Linux.
PLATFORMS ?= linux/amd64,linux/arm64,darwin/amd64,darwin/arm64,windows/amd64
RELEASE_FLAGS ?= -trimpath

# The scripts read their settings from the environment, so that no shell interprets them.
RELEASE_TARGETS := push push-chart install release manifests image set-version
$(RELEASE_TARGETS): export VERSION := $(value VERSION)
export DIST
$(RELEASE_TARGETS): export PLATFORMS := $(PLATFORMS)
$(RELEASE_TARGETS): export RELEASE_FLAGS := $(RELEASE_FLAGS)
ifneq ($(origin IMAGE),undefined)
override IMAGE := $(value IMAGE)
export IMAGE
endif
# The laboratory knows the manager by this name. Its manifests must not replace those of the user.
repository: override IMAGE := ghcr.io/drover-project/drover
repository: override DIST := $(BIN)/dist

.PHONY: push
push: $(BIN)/release ## Build the image and push it to your registry: IMAGE=registry.example.com/team/drover
	@scripts/release.sh push

.PHONY: push-chart
push-chart: $(BIN)/release $(BIN)/kustomize ## Push the Helm chart beside IMAGE, such as to oci://registry.example.com/team/charts/drover (needs Helm)
	@scripts/release.sh push-chart

.PHONY: install
install: $(BIN)/release $(BIN)/kustomize ## Install both providers with IMAGE into the current context of kubectl
	@scripts/release.sh install

.PHONY: release
release: $(BIN)/release $(BIN)/kustomize ## Make everything of a release: manifests, image, plugin, SBOMs and checksums (VERSION, DIST)
	@scripts/release.sh release

.PHONY: manifests
manifests: $(BIN)/release $(BIN)/kustomize ## Make the manifests for clusterctl and for kubectl, the Helm chart and the cluster templates (IMAGE, VERSION)
	@scripts/release.sh manifests

.PHONY: image
image: $(BIN)/release ## Make the container image for amd64 and arm64, as an OCI layout
	@scripts/release.sh image

.PHONY: set-version
set-version: $(BIN)/release ## Let the pages and make name the next release: VERSION=v1.0.1
	@$(BIN)/release name ghcr.io/drover-project/drover "$$VERSION" >/dev/null
	@scripts/version.sh set

.PHONY: release-test
release-test: envtest $(addprefix $(BIN)/,clusterctl kustomize registry release) ## Build, push and install releases, and run the commands of the pages about installing
	go test $(TEST_FLAGS) -tags release ./test/artifacts
	go test $(TEST_FLAGS) -tags release -run '^TestPages$$' ./test/release
	@$(LIST_SKIPPED)

.PHONY: chart-test
chart-test: envtest $(addprefix $(BIN)/,clusterctl kustomize registry release) ## Install, upgrade and uninstall the Helm chart with the helm in your PATH
	DROVER_TEST_SKIPPED= go test -tags chart -count=1 -timeout 60m -v -run TestChart ./test/release

$(BIN)/release: tools/go.mod tools/go.sum $(wildcard tools/release/*.go)
	@$(PROGRESS) "building bin/release" go -C tools build -o $@ ./release

$(BIN)/kustomize: tools/go.mod tools/go.sum
	@$(PROGRESS) "building bin/kustomize" go -C tools build -o $@ sigs.k8s.io/kustomize/kustomize/v5

$(BIN)/registry: $(wildcard tools/registry/*)
	@$(PROGRESS) "building bin/registry: a registry for tests" go -C tools/registry build -o $@ .

# Several packages of tests use these programs at the same time.
unit: $(BIN)/release
# These tests have no network.
recipes-test: $(BIN)/registry
