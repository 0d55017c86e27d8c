"""The parts of scripts/generate-features."""
