"""Runs tidemark on a pseudo-terminal."""

import os
import pty
import subprocess
import termios

from support.program import BINARY


def on_terminal(*arguments, columns=80, **environment):
    """Returns the standard output of tidemark on a terminal."""
    reader, writer = pty.openpty()
    termios.tcsetwinsize(writer, (24, columns))
    inherited = {name: value for name, value in os.environ.items() if name != "NO_COLOR"}
    with subprocess.Popen(
        [BINARY, *arguments], stdout=writer, stderr=subprocess.DEVNULL, env={**inherited, **environment}
    ):
        os.close(writer)
        output = b""
        try:
            while chunk := os.read(reader, 65536):
                output += chunk
        except OSError:  # Linux reports the end of a terminal's output as an error
            pass
    os.close(reader)
    return output.decode().replace("\r\n", "\n")
