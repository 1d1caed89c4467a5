# Drover. `make help` lists what can be done here.
SHELL := /bin/bash
.DEFAULT_GOAL := help

export CGO_ENABLED := 0
# The code of other projects compiles a quarter faster without inlining and without information for debuggers. Releases
# and benchmarks use neither flag, and `make EXTRA_GOFLAGS=` turns them off.
EXTRA_GOFLAGS ?= '-gcflags=all=-l -dwarf=false' -gcflags=std=-dwarf=false -gcflags=github.com/drover-project/...=-dwarf=false
# Go runs a compiler on each processor. By default, each one spends over a third of its time on garbage collection and on
# threads that have no processor. The results are the same with these settings.
FOR_COMPILERS := '-toolexec=env GOGC=1000 GOMEMLIMIT=2GiB GOMAXPROCS=1'
# Without the state of the work tree in it, the same source gives the same binary.
export GOFLAGS = $(strip -buildvcs=false $(FOR_COMPILERS) $(EXTRA_GOFLAGS))

BIN := $(CURDIR)/bin
# The name of the lab's Kubernetes, by which manifests ask for it. lab/go.mod may have a later patch release.
KUBE_VERSION := v1.36.3
# Kubernetes reports the version that is stamped at link time.
KUBE_LDFLAGS := -s -w $(foreach p,k8s.io/component-base/version k8s.io/client-go/pkg/version,\
	-X $(p).gitVersion=$(KUBE_VERSION) -X $(p).gitMajor=1 -X $(p).gitMinor=36 -X $(p).gitCommit=lab -X $(p).gitTreeState=clean -X $(p).buildDate=2026-01-01T00:00:00Z)
PROGRESS := scripts/progress.sh
export KUBEBUILDER_ASSETS := $(BIN)/envtest
# A busy computer needs more than the 20 seconds that envtest allows an API server, and the one second of Gomega.
export KUBEBUILDER_CONTROLPLANE_START_TIMEOUT := 5m
export GOMEGA_DEFAULT_EVENTUALLY_TIMEOUT := 3m
# Asked every 10 milliseconds, an API server spends more time on the test than on the controller.
export GOMEGA_DEFAULT_EVENTUALLY_POLLING_INTERVAL := 50ms
# Tests that need a missing program are skipped and listed in this file (see test/support/need). The name is new for each run,
# because `go test` would otherwise use cached results and list nothing.
export DROVER_TEST_SKIPPED := $(BIN)/skipped-$(shell date +%s)
LIST_SKIPPED = [ ! -s $(DROVER_TEST_SKIPPED) ] || { echo; echo "NOT TESTED on this host:"; sort -u $(DROVER_TEST_SKIPPED); }

##@ The two commands of the README

.PHONY: demo
demo: laboratory ## Upgrade a three-server cluster in the lab, with live progress, a timeline and figures
	$(BIN)/lab demo

.PHONY: test
test: ## Run the quick tests, which need no cluster, and list what they leave out
	@scripts/prerequisites.sh --without-laboratory
	@scripts/quick-test.sh $(BIN)/left-out.txt $(TEST_FLAGS)
	@$(LIST_SKIPPED)

##@ Building

.PHONY: laboratory
laboratory: prerequisites $(BIN)/kube $(BIN)/capi-core drover kubectl-drover lab providers ## Build all that a lab needs to start: bin/lab, Kubernetes, Cluster API, the manager and the plugin

.PHONY: build
build: laboratory $(BIN)/clusterctl $(BIN)/versitygw repository metal3 ## Build everything that scenarios use, except the earlier Drover

# With AS_RELEASED=true, which `make qualify` sets, the same source gives the same binaries in every directory.
BUILD_PRODUCT = $(if $(AS_RELEASED),GOFLAGS="-buildvcs=false -trimpath '-ldflags=-s -w' $(FOR_COMPILERS)") \
	$(PROGRESS) "building bin/$@" go build -o $(BIN)/$@ ./cmd/$@

.PHONY: drover
drover: ## Build the manager
	@$(BUILD_PRODUCT)

# The commit or tag from which the scenario manager-upgraded starts.
EARLIER ?= f8f0bc6

.PHONY: earlier-drover
earlier-drover: ## Build an earlier Drover from the git history, for the scenario manager-upgraded (EARLIER=COMMIT)
	@$(PROGRESS) "building Drover $(EARLIER)" scripts/earlier-drover.sh "$(EARLIER)" $(BIN)

# Another build of the same code, for `lab soak --manager`.
.PHONY: drover-next
drover-next: drover
	@$(PROGRESS) "building bin/drover-next" go build -ldflags '-s -w' -o $(BIN)/drover-next ./cmd/drover

.PHONY: kubectl-drover
kubectl-drover: ## Build the plugin for kubectl
	@$(BUILD_PRODUCT)

.PHONY: lab
lab: ## Build only the command bin/lab; to start a lab, run `make laboratory` instead
	@$(PROGRESS) "building bin/lab" go -C lab build -o $(BIN)/lab ./cmd/lab

# The laboratory builds k3s from a copy, in which a few packages are replaced.
$(BIN)/k3s/go.mod: scripts/k3s.sh lab/go.mod $(wildcard lab/k3s/*/*.go lab/k3s/*/*/*.go)
	@$(PROGRESS) "copying the source of k3s" scripts/k3s.sh $(BIN)/k3s

# Go needs the copy for every command in lab.
generate-manifests generate-pages lab providers repository qualify conformance-program $(addprefix $(BIN)/,capi-core clusterctl kubeadm-bootstrap kubeadm-control-plane): | $(BIN)/k3s/go.mod

# The heavy parts are built once; they change only with their versions.
$(BIN)/kube: lab/go.mod lab/go.sum $(BIN)/k3s/go.mod \
	$(wildcard $(patsubst %,lab/%/*.go,cmd/kube $(addprefix internal/,rke2 ownrelease kubeprogram machine/kubelet machine/paths)))
	@$(PROGRESS) "building bin/kube: etcd, Kubernetes, k3s" \
		go -C lab build -ldflags '$(KUBE_LDFLAGS)' -o $@ ./cmd/kube

# Another release of Cluster API's core for the laboratory, as a version of its Go module. Default: that of lab/go.mod.
CAPI_VERSION ?=
CAPI_MODULE := $(if $(CAPI_VERSION),$(BIN)/capi/$(CAPI_VERSION),lab)
# Prints the directory of Cluster API's source for a Go module. Go names no directory before the download.
capi_source = go -C $(1) mod download sigs.k8s.io/cluster-api && go -C $(1) list -m -f '{{.Dir}}' sigs.k8s.io/cluster-api
# Sets $capi to the source of the release, and $core to the manager, which has a directory of its own since 1.14.
FIND_CAPI = capi=$$($(call capi_source,$(CAPI_MODULE))) && core=$$(ls -d $$capi/core 2>/dev/null || echo $$capi)

$(BIN)/capi/%/go.mod: scripts/capi.sh go.mod
	@$(PROGRESS) "downloading Cluster API $*" scripts/capi.sh $* $(@D)

# The file changes with CAPI_VERSION, so that the manager is built again.
$(BIN)/capi-version: check-capi-version
	@mkdir -p $(BIN) && [ "$$(cat $@ 2>/dev/null)" = "$(CAPI_MODULE)" ] || echo "$(CAPI_MODULE)" >$@

.PHONY: check-capi-version
check-capi-version:

providers repository: $(CAPI_MODULE)/go.mod

$(BIN)/capi-core: $(CAPI_MODULE)/go.mod lab/go.sum $(BIN)/capi-version
	@$(FIND_CAPI) && $(PROGRESS) "building bin/capi-core: Cluster API's core manager $(CAPI_VERSION)" \
		go -C $(CAPI_MODULE) build -ldflags '-s -w' -o $@ sigs.k8s.io/cluster-api$${core#$$capi} && touch $@

$(BIN)/clusterctl: lab/go.mod lab/go.sum
	@$(PROGRESS) "building bin/clusterctl" go -C lab build -ldflags '-s -w' -o $@ sigs.k8s.io/cluster-api/cmd/clusterctl

# The S3 service of the laboratory has a module of its own: it shares nothing with the rest.
$(BIN)/versitygw: tools/s3/go.mod tools/s3/go.sum
	@$(PROGRESS) "building bin/versitygw: an S3 service" go -C tools/s3 build -ldflags '-s -w' -o $@ github.com/versity/versitygw/cmd/versitygw

$(BIN)/capm3: tools/metal3/go.mod tools/metal3/go.sum
	@$(PROGRESS) "building bin/capm3: Metal3's provider" go -C tools/metal3 build -ldflags '-s -w' -o $@ github.com/metal3-io/cluster-api-provider-metal3

.PHONY: metal3
metal3: $(BIN)/capm3 $(BIN)/kustomize
	@scripts/metal3.sh $(BIN)/providers/metal3

.PHONY: providers
providers: ## Lay out what runs on the lab's management cluster
	@$(FIND_CAPI) && rm -rf $(BIN)/providers/cluster-api/crds && \
	mkdir -p $(BIN)/providers/cluster-api/crds $(BIN)/providers/cluster-api/webhooks $(BIN)/providers/drover/crds $(BIN)/providers/drover/webhooks && \
	install -m 644 $$core/config/crd/bases/*.yaml $(BIN)/providers/cluster-api/crds/ && \
	install -m 644 $$core/config/webhook/manifests.yaml $(BIN)/providers/cluster-api/webhooks/ && \
	install -m 644 lab/providers/cluster-api/provider.yaml $(BIN)/providers/cluster-api/ && \
	install -m 644 config/crd/bases/*.yaml $(BIN)/providers/drover/crds/ && \
	install -m 644 config/webhook/bootstrap/manifests.yaml $(BIN)/providers/drover/webhooks/bootstrap.yaml && \
	install -m 644 config/webhook/control-plane/manifests.yaml $(BIN)/providers/drover/webhooks/control-plane.yaml && \
	install -m 644 lab/providers/drover/provider.yaml $(BIN)/providers/drover/

.PHONY: repository
repository: manifests ## Lay out what clusterctl installs in the lab: Cluster API's core and the release
	@$(FIND_CAPI) && config=$$core/config && out=$(BIN)/repository && \
	core=$$out/cluster-api/$$(go -C $(CAPI_MODULE) list -m -f '{{.Version}}' sigs.k8s.io/cluster-api) && \
	rm -rf $$out && mkdir -p $$core $$out/rke2 && \
	$(BIN)/kustomize build $$config/default >$$core/core-components.yaml && \
	install -m 644 $$capi/metadata.yaml $$core/ && \
	install -m 644 $(DIST)/release/*.yaml $$out/rke2/

.PHONY: envtest
envtest: $(BIN)/kube
	@mkdir -p $(KUBEBUILDER_ASSETS)
	@for part in etcd kube-apiserver kubectl; do ln -sf ../kube $(KUBEBUILDER_ASSETS)/$$part; done

.PHONY: prerequisites
prerequisites:
	@scripts/prerequisites.sh

##@ Checking

# The commit with which `make check` compares the work tree. Default: the last one that the upstream branch has too, or HEAD.
BASE ?=

.PHONY: check
check: shellcheck envtest provider-crds $(addprefix $(BIN)/,golangci-lint kustomize release) ## Generate, lint and test what depends on the changes since BASE
	@scripts/check.sh "$(BASE)" $(TEST_FLAGS)
	@$(LIST_SKIPPED)

.PHONY: test-all
test-all: unit short-scenarios ## Run unit tests, tests against a real API server, and the shortest scenarios of each kind
	@$(LIST_SKIPPED)

.PHONY: verify
verify: generate tidy lint unit release-test go-install-test ## What must pass before a change is handed in: generated files, linters, unit tests, tests of releases, clean tree
	@scripts/clean-tree.sh

# Arguments of bin/qualify, such as QUALIFY="--for 2h scenario".
QUALIFY ?=
# A directory with the binaries that the repository does not build.
BROUGHT ?=

.PHONY: qualify
qualify: ## Run every check that this product has not passed yet, for many hours, and write docs/tested.md (see docs/qualify.md)
	@$(PROGRESS) "building bin/qualify" go -C lab build -ldflags '-s -w' -o $(BIN)/qualify ./cmd/qualify
	@set -f && exec $(BIN)/qualify --brought "$(BROUGHT)" $(QUALIFY)

# Flags of govulncheck, such as VULNCHECK="-db file:///srv/vulndb".
VULNCHECK ?=

.PHONY: vulncheck
vulncheck: $(BIN)/govulncheck ## Fail if the manager or the plugin calls code with a known vulnerability (needs the network)
	$(BIN)/govulncheck $(VULNCHECK) ./cmd/...

$(BIN)/govulncheck: tools/vuln/go.mod tools/vuln/go.sum
	@$(PROGRESS) "building bin/govulncheck" go -C tools/vuln build -o $@ golang.org/x/vuln/cmd/govulncheck

.PHONY: tidy
tidy: ## Let go.mod name the last commit of api, and tidy go.mod and go.sum
	scripts/tidy.sh

.PHONY: go-install-test
go-install-test: ## Install both binaries from the last commit with `go install`
	go test -vet=off -tags history -count=1 -timeout 60m ./test/goinstall

.PHONY: generate generate-manifests generate-pages
generate: generate-manifests ## Generate deep copies, CRDs, webhook configurations and the references from the Go code
	@$(MAKE) --no-print-directory generate-pages

generate-manifests: $(BIN)/controller-gen $(BIN)/crd-ref-docs
	cd api && $(BIN)/controller-gen object crd:crdVersions=v1 paths=./bootstrap/... paths=./controlplane/... output:crd:artifacts:config=../config/crd/bases
	cd lab/api && $(BIN)/controller-gen object crd:crdVersions=v1 paths=./v1beta2/... output:crd:artifacts:config=crds
	$(BIN)/controller-gen webhook paths=./internal/webhook/admission/bootstrap/... output:webhook:artifacts:config=config/webhook/bootstrap
	$(BIN)/controller-gen webhook paths=./internal/webhook/admission/controlplane/... output:webhook:artifacts:config=config/webhook/control-plane
	$(BIN)/crd-ref-docs --log-level=ERROR --source-path=api --config=docs/reference/generator.yaml --templates-dir=docs/reference/templates \
		--renderer=markdown --output-path=docs/reference/api.md

generate-pages:
	go test -vet=off ./cmd/drover ./cmd/kubectl-drover ./test/reference ./test/templates -run '^TestReference$$' -rewrite
	go -C lab test -vet=off ./internal/qualify ./internal/scenario -run '^TestReference$$' -rewrite

$(BIN)/crd-ref-docs: tools/go.mod tools/go.sum
	@$(PROGRESS) "building bin/crd-ref-docs" go -C tools build -o $@ github.com/elastic/crd-ref-docs

$(BIN)/controller-gen: tools/go.mod tools/go.sum
	@$(PROGRESS) "building bin/controller-gen" go -C tools build -o $@ sigs.k8s.io/controller-tools/cmd/controller-gen

.PHONY: lint lint-quick
lint: LINT_FLAGS := --deep
lint: ## Run the linters over all modules and shell scripts
lint-quick: ## Like lint, but without the slowest linters for the packages of lab that import all of Kubernetes
lint lint-quick: shellcheck $(BIN)/golangci-lint $(BIN)/k3s/go.mod
	@scripts/lint.sh $(LINT_FLAGS)

.PHONY: shellcheck
shellcheck:
	@command -v shellcheck >/dev/null || { echo "missing: shellcheck. Install the package shellcheck." >&2; exit 1; }
	{ git ls-files --cached --others --exclude-standard '*.sh'; git ls-files --deleted '*.sh'; } | sort | uniq -u | xargs -d '\n' shellcheck .ci/run

$(BIN)/golangci-lint: tools/lint/go.mod tools/lint/go.sum
	@$(PROGRESS) "building bin/golangci-lint" go -C tools/lint build -o $@ github.com/golangci/golangci-lint/v2/cmd/golangci-lint

# The linters include vet, which would read every imported package once more. Many tests wait for an API server, so
# more packages run at a time than a small computer has processors. A slow computer fails no test.
TEST_FLAGS := -vet=off -p 4 -timeout 60m

# The list that `make test` has just written for the same source. With it, `make unit` repeats no test.
LEFT_OUT ?=

.PHONY: unit
unit: prerequisites envtest provider-crds $(BIN)/kustomize ## Run the tests that need no lab and build no release
	@set -o pipefail && $(if $(LEFT_OUT),cut -f1 "$(LEFT_OUT)",go run ./test/affected --all | sed -n 's/^test //p') | \
		scripts/unit.sh $(TEST_FLAGS) $(if $(LEFT_OUT),-exec "'$(CURDIR)/scripts/only-left-out.sh' '$(abspath $(LEFT_OUT))'")
	@$(LIST_SKIPPED)

# The race detector needs cgo, and compiles all dependencies once more. The large explorations would take hours with it.
RACE_TEST = CGO_ENABLED=1 go test -race $(TEST_FLAGS) -timeout 4h

.PHONY: race
race: prerequisites envtest provider-crds $(BIN)/kustomize ## Run the tests of the packages with goroutines or locks with the race detector
	$(RACE_TEST) $$(scripts/concurrent-packages.sh | grep -v ^./internal/sim/)
	$(RACE_TEST) -short $$(scripts/concurrent-packages.sh | grep ^./internal/sim/)
	@$(LIST_SKIPPED)

RACE_SCENARIO ?= scale-3-1-3

.PHONY: race-scenario
race-scenario: laboratory race-manager ## Play RACE_SCENARIO with a manager that has the race detector
	$(BIN)/lab scenario run --provider race $(RACE_SCENARIO)

.PHONY: race-manager
race-manager: providers
	@rm -rf $(BIN)/providers/race && cp -r $(BIN)/providers/drover $(BIN)/providers/race
	@sed -i 's|{BIN}/drover|{DIR}/drover|' $(BIN)/providers/race/provider.yaml
	@CGO_ENABLED=1 $(PROGRESS) "building the manager with the race detector" go build -race -o $(BIN)/providers/race/drover ./cmd/drover

.PHONY: provider-crds
provider-crds:
	@scripts/provider-crds.sh $(BIN)/provider-crds

# A directory with CRDs of infrastructure providers, or with their released infrastructure-components.yaml.
PROVIDER_CRDS ?=

.PHONY: template-test
template-test: envtest provider-crds ## Check all cluster templates against their providers' CRDs; PROVIDER_CRDS=DIR names other releases (see go doc ./test/templates)
	PROVIDER_CRDS="$(abspath $(PROVIDER_CRDS))" go test -count=1 -v ./test/templates
	@$(LIST_SKIPPED)

.PHONY: ui-test
ui-test: envtest kubectl-drover test/ui/node_modules ## Check the page of `kubectl drover ui`, and test it in Chromium (needs Node.js and chromium)
	test/ui/node_modules/.bin/tsc --project test/ui
	test/ui/node_modules/.bin/biome ci --error-on-warnings
	DROVER_TEST_NEEDS_PROGRAMS=1 UI_SCREENSHOTS=$(BIN)/screenshots go test -vet=off -tags ui -count=1 -timeout 60m -v ./test/ui

.PHONY: ui-screenshot
ui-screenshot: ui-test ## Renew docs/images/ui.png; other views are in bin/screenshots
	cp $(BIN)/screenshots/overview-light.png docs/images/ui.png

.PHONY: recipes-test
recipes-test: envtest drover $(addprefix $(BIN)/,capi-operator clusterctl kustomize-controller kustomize release) ## Run the recipes of the pages against Cluster API Operator and Flux (needs iproute2, and root or user namespaces)
	DROVER_TEST_SKIPPED= go test -tags recipes -exec $(CURDIR)/scripts/loopback-only.sh -p 1 -count=1 -timeout 60m -v -run '^TestRecipe' ./test/gitops ./test/release

$(BIN)/capi-operator: tools/installers/go.mod tools/installers/go.sum
	@$(PROGRESS) "building bin/capi-operator" go -C tools/installers build -ldflags '-s -w' -o $@ sigs.k8s.io/cluster-api-operator/cmd

$(BIN)/kustomize-controller: tools/installers/go.mod tools/installers/go.sum
	@$(PROGRESS) "building bin/kustomize-controller" go -C tools/installers build -ldflags '-s -w' -o $@ github.com/fluxcd/kustomize-controller

# Default: all of them. A pattern for `go test -run`.
HOST_TESTS ?=

.PHONY: host-test
host-test: ## Run bootstrap data on Debian with real systemd, cloud-init and containerd (needs root; see docs/host-test.md)
	@$(MAKE) --no-print-directory -j2 host-image host-programs
	go test -vet=off -tags host -count=1 -timeout 120m -v -run '$(HOST_TESTS)' ./test/host
	@$(LIST_SKIPPED)

.PHONY: host-image
host-image:
	@$(PROGRESS) "building bin/host-image: Debian" scripts/host-image.sh $(BIN)/host-image

# Fills the build cache while debootstrap keeps only one processor busy.
.PHONY: host-programs
host-programs:
	@$(PROGRESS) "compiling the tests of the host" go build -tags host ./test/host/... ./internal/render

# How long each test runs.
FUZZTIME ?= 60s
# Default: all of them. `scripts/fuzz.sh --list` prints the names.
FUZZ ?=

.PHONY: fuzz
fuzz: ## Give arbitrary input to the parsers, the conversion and the renderer, for FUZZTIME each; FUZZ="a b" runs those
	scripts/fuzz.sh $(FUZZTIME) $(FUZZ)

# The page that gets the table, or empty.
EXPLORED ?= docs/explored.md

.PHONY: explore
explore: ## Walk all states of larger control planes than the tests do, and write the table in docs/explored.md
	go test -vet=off -count=1 ./test/sim/workers -more-faults=1
	go test -vet=off -count=1 ./test/sim/remediations -more-edits=1
	go test -vet=off -count=1 -timeout 60m ./test/sim/waves -run '^TestWaves$$' -long
	go test -vet=off -count=1 -timeout 60m ./internal/sim/explorer -run '^TestAnyTwoFaults$$' -pair-servers=2
	go run ./cmd/kubectl-drover simulate --set $(addprefix --write ,$(EXPLORED))

# Default: all of them, as many side by side as processors and memory have room for.
SCENARIOS ?=
SCENARIOS_AT_ONCE ?=
# Flags of bin/lab scenario run, such as SCENARIO_FLAGS="--components DIR --image NAME=BINARY".
SCENARIO_FLAGS ?=
PLAY = SAMPLES="$(abspath $(SAMPLES))" SCENARIOS_AT_ONCE=$(SCENARIOS_AT_ONCE) go -C lab test -vet=off -count=1 -v

.PHONY: scenarios
scenarios: build ## Play all scenarios of the lab (real etcd, API server, kubelet) and print a table; SCENARIOS="a b" plays those
	@$(if $(filter manager-upgraded,$(or $(SCENARIOS),manager-upgraded)),$(MAKE) --no-print-directory earlier-drover)
	SCENARIOS="$(SCENARIOS)" SCENARIO_FLAGS="$(SCENARIO_FLAGS)" $(PLAY) -timeout 180m ./scenarios

.PHONY: short-scenarios
short-scenarios: build ## Play the scenarios that `make test-all` plays
	SCENARIOS=short $(PLAY) -timeout 60m ./scenarios

.PHONY: lab-commands-test
lab-commands-test: build
	$(PLAY) -timeout 60m -skip '^TestScenarios$$' ./scenarios

# Flags of bin/lab soak, such as SOAK="--seed 7 --servers 1".
SOAK ?=

.PHONY: soak
soak: laboratory $(BIN)/versitygw ## Let a random operator work on a cluster, and check the guarantees (see docs/soak.md)
	$(BIN)/lab soak $(SOAK)

# With --all, also the longer scenarios that run on published releases.
E2E_SCENARIOS ?= in-place-single minor-in-place minor-replace in-place-bad-flag air-gap rotate-and-restore cis patch-three minor-rolls-back restore-local

.PHONY: e2e
e2e: build ## Play scenarios on the published releases of RKE2 in RKE2=DIR and print a table; E2E_SCENARIOS="a b" plays those (needs root; see docs/laboratory.md)
	$(BIN)/lab scenario run --rke2 "$(or $(RKE2),$(error set RKE2 to a directory with releases; see docs/laboratory.md))" $(E2E_SCENARIOS)

# Any folder with manifests of clusters, such as a checkout of a repository.
SAMPLES ?= lab/samples

.PHONY: compat
compat: build ## Apply the manifests in SAMPLES=DIR, written for any RKE2 provider, in the lab, boot their servers, and print what becomes of each file
	$(BIN)/lab compat --samples "$(SAMPLES)"

# Default: all of them. docs/conformance.md lists the names.
SPECS ?=

.PHONY: conformance
conformance: laboratory repository conformance-program ## Run Cluster API's own end-to-end specs in the lab; SPECS="a b" runs those
	$(BIN)/conformance $(SPECS)

.PHONY: conformance-program
conformance-program:
	@$(PROGRESS) "building bin/conformance" go -C lab build -ldflags '-s -w' -o $(BIN)/conformance ./conformance

# Flags of bin/bench, such as BENCH="--clusters=200 --compare=drover".
BENCH ?=

.PHONY: bench
# Both providers are compiled as their releases are.
bench: EXTRA_GOFLAGS :=
bench: laboratory $(BIN)/kustomize $(BIN)/kubeadm-bootstrap $(BIN)/kubeadm-control-plane ## Measure Drover and KubeadmControlPlane with many clusters, and write docs/performance.md
	@capi=$$($(call capi_source,lab)) && for kind in bootstrap control-plane; do \
		group=$${kind/-/}; kubeadm=$(BIN)/providers/kubeadm-$$kind; rke2=$(BIN)/providers/rke2-$$kind; \
		mkdir -p $$kubeadm/crds $$kubeadm/webhooks $$rke2/crds $$rke2/webhooks && \
		$(BIN)/kustomize build $$capi/$$group/kubeadm/config/crd >$$kubeadm/crds/all.yaml && \
		install -m 644 $$capi/$$group/kubeadm/config/webhook/manifests.yaml $$kubeadm/webhooks/ && \
		install -m 644 lab/providers/kubeadm-$$kind/provider.yaml $$kubeadm/ && \
		install -m 644 config/crd/bases/$$group.*.yaml $$rke2/crds/ && \
		install -m 644 config/webhook/$$kind/manifests.yaml $$rke2/webhooks/ && \
		install -m 644 lab/providers/rke2-$$kind/provider.yaml $$rke2/ || exit 1; \
	done
	@$(PROGRESS) "building bin/bench" go -C lab build -ldflags '-s -w' -o $(BIN)/bench ./cmd/bench
	$(BIN)/bench $(BENCH)

$(BIN)/kubeadm-bootstrap: lab/go.mod lab/go.sum
	@$(PROGRESS) "building bin/kubeadm-bootstrap" go -C lab build -ldflags '-s -w' -o $@ sigs.k8s.io/cluster-api/bootstrap/kubeadm

$(BIN)/kubeadm-control-plane: lab/go.mod lab/go.sum
	@$(PROGRESS) "building bin/kubeadm-control-plane" go -C lab build -ldflags '-s -w' -o $@ sigs.k8s.io/cluster-api/controlplane/kubeadm

##@ Documentation

.PHONY: docs
docs: docs/node_modules ## Check the links of all pages and build the documentation as a site in dist/docs (needs Node.js)
	@npm --prefix docs run links
	@npm --prefix docs run build

.PHONY: recording
recording: laboratory $(BIN)/clusterctl $(BIN)/versitygw repository ## Renew docs/images/upgrade.svg from an upgrade in the lab (needs the packages termtosvg and jq)
	scripts/recording.sh $(BIN) docs/images/upgrade.svg

docs/node_modules test/ui/node_modules: %/node_modules: %/package.json %/package-lock.json
	npm --prefix $* ci --ignore-scripts --no-audit --no-fund
	@touch $@

include scripts/release.mk scripts/deprecated.mk

##@ Other

.PHONY: env
env: ## Print the variables with which `go` shares the build cache with make: eval "$(make env)"
	@echo "export CGO_ENABLED=$(CGO_ENABLED) GOFLAGS=\"$(GOFLAGS)\""

.PHONY: clean
clean: ## Remove everything that was built
	rm -rf $(BIN) dist docs/node_modules test/ui/node_modules

.PHONY: help
help: ## Show this list
	@awk 'BEGIN {FS = ":.*##"} /^##@/ {printf "\n%s\n", substr($$0, 5)} /^[a-zA-Z_-]+:.*##/ {printf "  make %-12s %s\n", $$1, $$2}' $(MAKEFILE_LIST)
