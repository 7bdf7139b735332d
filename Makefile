# On a new Debian 12 machine with Node 26, Go 1.27, gcc, make and git, two commands do everything:
# `make demo` and `make test`.
.DEFAULT_GOAL := help
.DELETE_ON_ERROR:
SHELL := /bin/sh
BIN := node_modules/.bin
# A commit, as in `make soak SINCE=main`.
SINCE :=
# Topics of long tests or single ones, as in `make soak TOPIC=lives,upgrade/etcd`.
TOPIC :=
# For `make conformance`: network, policies or all, and the file of a running cluster.
SUITE := network
CLUSTER :=
# For `make test-publishers`: a cloud image and a network plugin. It runs a SUITE only if the command names one.
OS :=
PLUGIN :=
# For `make defaults`: all, or names with commas.
RAISE :=
NAMED_SUITE = $(if $(filter file,$(origin SUITE)),,$(SUITE))
TOPIC_FLAG = $(if $(TOPIC),--topic='$(TOPIC)')
SINCE_FLAG = $(if $(SINCE),--since='$(SINCE)')
# With -n, -q or -t, make must run nothing. Otherwise this file turns on question mode. Lines that begin with + still
# run, but make prints no line of its own if one of them fails. So the last line of `make test` is always its count.
# The programs that make starts must not inherit this mode.
SHORT_FLAGS := $(firstword -$(MAKEFLAGS))
ifeq (,$(findstring n,$(SHORT_FLAGS))$(findstring q,$(SHORT_FLAGS))$(findstring t,$(SHORT_FLAGS)))
RUN := +@
MAKEFLAGS += --question --no-print-directory
else
RUN := @
endif
unexport MAKEFLAGS

.PHONY: help setup demo test-changed test-fast test-no-lab test test-publishers soak soak-list conformance
.PHONY: bench build release defaults generate format lint clean

help: ## print this list
	$(RUN)awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "make %-16s %s\n", $$1, $$2 }' $(firstword $(MAKEFILE_LIST))

setup: ## install the npm packages, which is all that bin/kubewright needs
	$(RUN)scripts/setup.sh npm

demo: ## create and verify a cluster of three control planes and a worker on this machine (Linux, root)
	$(RUN)scripts/setup.sh demo && node scripts/demo.ts

test-changed: ## check what differs from main, or from SINCE=COMMIT: types, lint, format and the nearest tests
	$(RUN)scripts/setup.sh willing lab build tests && node scripts/test-changed.ts $(SINCE_FLAG)

test-fast: ## run lint, types, layers, dead code, and the quick unit tests (no root, no Go)
	$(RUN)scripts/setup.sh npm && node scripts/run-checks.ts fast

test-no-lab: ## run test-fast with all unit tests, the tests of SSH and of the browser, and the build
	$(RUN)scripts/setup.sh willing tests && node scripts/run-checks.ts no-lab

test: ## run test-no-lab, then the tests of artifacts and of lab machines (Linux, root)
	$(RUN)scripts/setup.sh willing lab build tests && node scripts/run-checks.ts test

test-publishers: ## test the publishers' downloads, also on the image OS=NAME with PLUGIN=NAME (Linux, root, internet)
ifeq (,$(OS)$(PLUGIN)$(NAMED_SUITE))
	$(RUN)scripts/setup.sh lab tests && \
	  KUBEWRIGHT_TEST_PUBLISHERS=1 $(BIN)/vitest run --project e2e 01-deploy 03-network-policies
else
	$(RUN)scripts/setup.sh lab vm publishers && \
	  node scripts/test-publishers.ts --os='$(OS)' --plugin='$(PLUGIN)' --suite='$(NAMED_SUITE)'
endif

soak: ## run the long tests of TOPIC=NAME, or all for hours; continues where the last run stopped
	$(RUN)scripts/setup.sh $(if $(TOPIC),lab build tests) && node scripts/soak.ts $(TOPIC_FLAG) $(SINCE_FLAG)

soak-list: ## list the long tests that are left, or that have not passed since SINCE=COMMIT
	$(RUN)scripts/setup.sh npm && node scripts/soak.ts --list $(TOPIC_FLAG) $(SINCE_FLAG)

conformance: ## run upstream's network tests, or SUITE=all, on a lab (Linux, root) or on CLUSTER=FILE
ifneq (,$(filter all policies,$(SUITE)$(CLUSTER)))
	$(RUN)scripts/setup.sh lab build tests && node scripts/soak.ts --topic='conformance/$(SUITE)'
else
	$(RUN)scripts/setup.sh $(if $(CLUSTER),npm,lab build) && \
	  node scripts/conformance.ts --suite='$(SUITE)' $(if $(CLUSTER),--cluster='$(CLUSTER)')
endif

bench: ## measure plans, changes, the audit and the demo (Linux, root); the figures go to bench/results/
	$(RUN)scripts/setup.sh willing lab build tests && node scripts/bench.ts

build: ## build the package in dist/
	$(RUN)scripts/setup.sh npm && node scripts/build.ts

release: ## build the executable for this platform, the npm package, licences and checksums in release/
	$(RUN)scripts/setup.sh npm && node scripts/release.ts

defaults: ## list the default versions that are behind upstream, or raise them with RAISE=all (Go, internet)
	$(RUN)scripts/setup.sh $(if $(RAISE),build,npm) && node scripts/defaults.ts $(if $(RAISE),--raise='$(RAISE)')

generate: ## write the documents that are generated from the source
	$(RUN)scripts/setup.sh npm && node scripts/generate-docs.ts

format: ## format every file
	$(RUN)scripts/setup.sh npm && $(BIN)/oxfmt

lint: ## run only the linter
	$(RUN)scripts/setup.sh npm && $(BIN)/oxlint

clean: ## remove build results; caches outside the checkout and lab machines stay
	$(RUN)rm -rf dist release coverage .test-results node_modules/.cache
