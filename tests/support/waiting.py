"""Condition waits. Tests use them instead of fixed sleeps, so a slow machine delays a test without failing it."""
import time

TIMEOUT = 60  # seconds


def wait_until(condition, description, deadline=TIMEOUT, every=0.05):
    """Calls `condition` every `every` seconds and returns its first true result.

    Raises TimeoutError after `deadline` seconds. `description` names the condition; it is a string or a function that returns one.
    """
    end = time.monotonic() + deadline
    while not (value := condition()):
        if time.monotonic() >= end:
            raise TimeoutError(f"timed out after {deadline:g} s waiting for: {description() if callable(description) else description}")
        time.sleep(every)
    return value
