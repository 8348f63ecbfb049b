# The commands that people type. The build itself is CMake's (CMakePresets.json).
.DEFAULT_GOAL := help
.PHONY: help run run-federation run-mesh run-edge chaos bench bench-programs optimised test test-full build programs chaos-program dist install asan mutation format clean
PREFIX ?= /usr/local
# UI=OFF builds without the web UI, and so without Node.js.
UI = ON
# The preset that `make run`, its variants and `make chaos` build: dev or release.
BUILD = dev
BIN = build/$(BUILD)/bin
# The architectures that `make dist` builds besides this machine's.
CROSS = $(if $(filter aarch64,$(shell uname -m)),,arm64) armhf
PACKAGES = UI=$(UI) .ci/install-packages

help:
	@echo "make run        install dependencies, build, and run a local cluster until Ctrl-C"
	@echo "                BUILD=release optimises all code, not only the hot paths"
	@echo "make run-federation  the same with two federated datacenters"
	@echo "make run-mesh   the same with one server and two services in a service mesh"
	@echo "make run-edge   the same with one server, an edge node and an MQTT device"
	@echo "make chaos      run a chaos experiment in the simulator and on a real cluster"
	@echo "make test       install dependencies, build, lint, and run the quick tests"
	@echo "make test-full  run the phases that have not passed yet; PHASES='fuzz clients' selects some"
	@echo "make bench      compare with Consul, etcd and Unbound, if installed; ARGS=--help lists options"
	@echo "make build      build everything, optimised, into build/release"
	@echo "make dist       build tarballs, debs, SBOMs and checksums into out/dist; CROSS= leaves out ARM"
	@echo "make install    install konsul, konsul-identity, konsulctl and konsul-chaos below PREFIX ($(PREFIX))"
	@echo "make asan       run unit tests, scenarios and a stress test under ASan and UBSan"
	@echo "make mutation   test the tests with 100 generated bugs; ARGS='--seed 7' selects others"
	@echo "make format     run clang-format on every source file"
	@echo "make clean      remove build/ (data of 'make run' stays in run/)"

# A tree that is configured already keeps its other options; a fresh one is configured without the tests,
# whose packages 'make run' does not install. Configuring again regroups the batches of changed files.
configure = cmake --preset $(1) -DKONSUL_UI=$(UI) $$([ -f build/$(1)/build.ninja ] || echo -DKONSUL_TESTS=OFF) >/dev/null

# Scripts look for the programs in build/release/bin, so that is a link until it is a real build.
programs:
	@$(PACKAGES) --run
	@$(call configure,$(BUILD))
	@cmake/build.sh build/$(BUILD) konsul konsulctl
	@[ -e build/release ] || { mkdir build/release && ln -s ../$(BUILD)/bin build/release/bin; }
	@[ $(BUILD) != dev ] || echo "Only the hot paths are optimised; for full speed: make run BUILD=release"

chaos-program: programs
	@cmake/build.sh build/$(BUILD) konsul-chaos

run: programs
	@exec cmd/dev-cluster.sh $(BIN) run

run-federation: programs
	@exec cmd/dev-federation.sh $(BIN) run/federation

run-mesh: programs
	@exec cmd/dev-mesh.sh $(BIN) run/mesh

run-edge: programs
	@$(PACKAGES) --edge
	@cmake/build.sh build/$(BUILD) konsul-edge
	@exec cmd/dev-edge.sh $(BIN) run/edge

chaos: chaos-program
	@exec $(BIN)/konsulctl chaos run $(or $(EXPERIMENT),leader-kill) -mode both

optimised:
	@$(PACKAGES) --run
	@$(call configure,release)
	@cmake/build.sh build/release konsul konsulctl

bench-programs: optimised
	@cmake/build.sh build/release konsul-bench konsul-edge

# KONSUL_BIN=DIR measures the programs in DIR instead of building them.
bench: $(if $(KONSUL_BIN),,bench-programs)
	@$(PACKAGES) --bench
	@KONSUL_BIN=$(or $(KONSUL_BIN),$(CURDIR)/build/release/bin) exec python3 tests/bench/run.py $(ARGS)

test:
	@exec tests/run-all.sh quick

test-full:
	@exec tests/run-all.sh $(or $(PHASES),full)

build:
	@$(PACKAGES) --test
	@.ci/install-tools python
	@cmake --preset release -DKONSUL_TESTS=ON -DKONSUL_UI=$(UI) >/dev/null
	@cmake/build.sh build/release

dist: $(addprefix cross-,$(CROSS))
	@$(PACKAGES) --dist
	@cmake --preset dist -DKONSUL_UI=$(UI) >/dev/null
	@cmake/build.sh build/dist konsul konsulctl konsul-chaos konsul-edge
	@python3 cmd/packages/dist.py build/dist out/dist $(addprefix build/dist-,$(CROSS))

cross-%:
	@$(PACKAGES) --dist
	@cmake/sysroot.sh $*
	@cmake --preset dist-$* $(if $(filter arm64,$*),-DKONSUL_UI=$(UI)) >/dev/null
	@cmake/build.sh build/dist-$* konsul-edge $(if $(filter arm64,$*),konsul konsulctl konsul-chaos)

# With shared libraries, which every distribution has.
install: optimised
	@cmake/build.sh build/release konsul-chaos
	@cmake --install build/release --component programs --strip --prefix "$(PREFIX)"

asan:
	@exec tests/run-all.sh asan

mutation:
	@$(PACKAGES) --test
	@.ci/install-tools python
	@cmake --preset dev -DKONSUL_TESTS=ON -DKONSUL_UI=$(UI) >/dev/null
	@cmake/build.sh build/dev
	@.ci/install-tools mutation
	@exec build/tools/bin/mutation-python -u tests/mutation/mutation.py $(ARGS)

format:
	@git ls-files -z -- '*.h' '*.cc' | xargs -0 clang-format-22 -i

clean:
	rm -rf build
