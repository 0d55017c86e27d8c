"""The runner behind scripts/bench and `make bench`."""
