"""A stock cluster with 45 days of history, which passes in a few minutes under libfaketime."""
