"""End-to-end tests against real Pulsar. Run them with tests/e2e/run.sh."""
