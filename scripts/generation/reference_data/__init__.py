"""Readers of a Kubernetes source checkout, for scripts/derive-reference-data."""
