# make masters       Build only the store, and run three masters with a live view. `make up` reuses most of it.
#                    It needs sudo only for missing packages. Under sudo the masters still run as you.
# make up            Build Tern and run a cluster on this machine, with a live view (ARGS="--detach").
#                    As root its nodes run real containers; otherwise they are simulated.
#                    `sudo make up` takes over the data of your `make masters`.
# make build         Build .build/release/tern.
# make install       Build and install it (PREFIX=/usr/local, DESTDIR).
# make package       Build a .deb, an rpm, a tarball, an image of the store and their checksums in dist/.
#
# make check         Lint, build and test what differs from a commit (BASE=commit). Takes minutes.
# make test          Build, and run the unit and main integration tests (STAGES="unit integration"; STAGES=list).
#                    STAGES=all adds what CI runs: real nodes, machines, failovers, and short fault tests.
#                    It needs sudo only for missing packages. Without root, it skips the tests that need root.
# make test-store    Build only the store, and run its unit tests and real failovers. `make test` reuses that build.
# make test-deep     Run the rest: release build, fresh seeds, faults, sanitizers, fuzzing, long runs.
#                    It resumes where it stopped (STAGES=status reports).
# make lint          Check formatting, and lint Python and shell files.
# make format        Format Swift and Python files.
#
# make simulate      Run the deterministic simulator (ARGS="--time 600").
# make planted       Check that the simulators find every planted bug.
# make mutants       Measure CI's tests with a fresh sample of one-line mistakes (ARGS="--help").
# make search        Search all states of small Raft clusters (ARGS=--deep), and of the models for spin.
# make failpoints    Crash a real member at each failpoint (ARGS="-k snapshot" goes to pytest).
# make crash-images  Recover a member from disk states that a power loss can leave (CRASH_IMAGES=100000).
# make nemesis       Run real members under network, disk, clock and power faults; needs root (ROUNDS=10).
# make test-guest    Run the .deb on emulated Debian machines with systemd, alone and as three masters; needs root.
# make fuzz          Run each fuzz target for ten minutes (ARGS="--seconds 60 hpack").
# make bench         Compare Tern with etcd and with each component of Kubernetes; the last parts need root and perf.
#                    It resumes where it stopped. BENCHMARKS="store scrape" selects some (scripts/bench --list).
#                    With ETCD_BENCHMARK=FILE, also under etcd's `benchmark` tool.
#                    With BASELINE=FILE, the burst of Deployments also runs on that optimized build of Tern.
# make clean         Remove builds and downloaded tools.

.PHONY: masters up build install package check test test-store test-deep lint format clean
.PHONY: simulate planted mutants search failpoints crash-images nemesis test-guest fuzz bench

PREFIX ?= /usr/local
ROUNDS ?= 10

masters:
	scripts/build tern-masters
	.build/release/tern-masters up $(ARGS)

up: build
	scripts/setup nodes
	.build/release/tern up $(ARGS)

build:
	scripts/build

install: build
	PREFIX="$(PREFIX)" DESTDIR="$(DESTDIR)" scripts/release/install

package: build
	scripts/release/package

check:
	scripts/testing/check

test:
	scripts/testing/test $(ARGS)

test-store:
	scripts/testing/test-store

test-deep:
	scripts/testing/test-deep

lint:
	scripts/testing/lint

format:
	scripts/testing/lint --fix

simulate: build
	.build/release/tern simulate $(ARGS)

planted:
	scripts/setup
	scripts/testing/planted $(ARGS)
	scripts/testing/planted-controllers $(ARGS)

mutants:
	@scripts/mutants $(ARGS)

failpoints:
	scripts/setup test
	scripts/testing/failpoints $(ARGS)

search:
	scripts/setup models
	scripts/build-debug raft-search
	.build/debug/raft-search $(ARGS)
	scripts/check-models

crash-images:
	scripts/build crash-images
	.build/release/crash-images $(ARGS)
	.build/release/crash-images --faults

nemesis: build
	scripts/setup nemesis
	TERN_ROUNDS=$(ROUNDS) scripts/nemesis $(ARGS)

test-guest: build
	scripts/setup guest
	scripts/build-released 0.4.0
	PATH="$$PATH:/usr/sbin:/sbin" TERN="$(CURDIR)/.build/release/tern" .build-venv/bin/python -m pytest -p no:cacheprovider Tests/Guest $(ARGS)

fuzz:
	scripts/setup
	scripts/fuzz $(ARGS)

bench: build
	scripts/setup bench
	scripts/bench $(BENCHMARKS) $(ARGS)

clean:
	rm -rf .build .build-venv .build-lint .build-tools Benchmarks/.build dist
