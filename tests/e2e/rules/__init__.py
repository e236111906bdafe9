"""Scenarios for rules_test.py."""
