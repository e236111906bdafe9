"""Edits state files. See docs/development/state-format.md."""


def with_format(state, version):
    """Returns the bytes of a state file with another format version, and a matching checksum, in the first header."""
    changed = bytearray(state)
    changed[16] = version
    changed[26] ^= state[16] ^ version
    return bytes(changed)
