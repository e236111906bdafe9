"""Edits state files. See lib/history/state/state.proto."""


def with_flipped_bit(state):
    middle = len(state) // 2
    return state[:middle] + bytes([state[middle] ^ 1]) + state[middle + 1 :]


def rewrite(file, change):
    """Replaces the bytes of `file` with `change(bytes)`, without affecting a hard link to it. Returns the new bytes."""
    changed = change(file.read_bytes())
    file.unlink()
    file.write_bytes(changed)
    return changed
