"""Fixtures for the tests that run the programs against fake servers."""
import os

import pytest


@pytest.fixture(autouse=True)
def no_system_ca_bundle(monkeypatch):
    """OpenSSL 3.0 takes longer to parse the system's CA bundle than most commands take to run. These tests have their own CAs."""
    monkeypatch.setenv("SSL_CERT_FILE", os.devnull)
