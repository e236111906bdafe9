"""`tidemark demo` with and without a terminal."""
import json
import os
import pty
import re
import signal
import subprocess
import time
import urllib.request

import pytest
from support.program import run
from support.waiting import wait_until

DEADLINE = 300


def test_prints_one_screen_and_exits_without_a_terminal():
    result = run("demo", timeout=DEADLINE)
    assert (result.code, result.err) == (0, "")
    assert sum(len(line) // 80 + 1 for line in result.out.splitlines()) <= 24, "the output fits an 80x24 terminal"
    assert {"abandoned", "subscription_count_growth", "disk_growth_flat_traffic"} <= set(re.findall(r"^(\w+): ", result.out, re.M))
    assert re.search(r"[1-9]\d* abandoned", result.out)
    assert re.search(r"--serve .* http://127.0.0.1:\d+/", result.out)


@pytest.mark.parametrize("open_output, arguments", [(pty.openpty, []), (os.pipe, ["--serve"])], ids=["terminal", "serve"])
def test_serves_current_findings_until_interrupted(tidemark, open_output, arguments):
    reader, writer = open_output()
    os.set_blocking(reader, False)
    process = subprocess.Popen([tidemark, "demo", "--set", "listen=127.0.0.1:0", *arguments], stdout=writer)
    output = bytearray()
    try:
        with open(reader, "rb", buffering=0) as stream:
            def find_url():
                assert process.poll() is None, output
                output.extend(stream.read(65536) or b"")
                return re.search(rb"Serving .* (http://\S+) ", output)
            url = wait_until(find_url, "the demo prints its URL", DEADLINE)[1].decode()
            with urllib.request.urlopen(url + "api/v1/findings") as response:
                report = json.load(response)
            assert report["at_ms"] / 1000 == pytest.approx(time.time(), abs=DEADLINE)
            assert {"abandoned", "disk_full_forecast"} <= {finding["rule"] for finding in report["findings"]}
            leak = next(cursor for cursor in report["cursors"] if cursor["cursor"] == "loader")  # its namespace has no owner
            assert (leak["state"], leak["owner"], leak["last_consumer"]["metadata"]) == ("abandoned", "team-archive", {"team": "team-archive"})
            process.send_signal(signal.SIGINT)
            assert process.wait(DEADLINE) == 0
    finally:
        process.kill()
        process.wait()
        os.close(writer)
