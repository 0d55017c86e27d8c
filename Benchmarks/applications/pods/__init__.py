"""The code that runs in pods, with Debian's Python and client libraries."""
