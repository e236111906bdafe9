#!/usr/bin/env python3
"""Generates man pages and bash and zsh completion for a program, from the help text of each command.

Usage: manual.py OUTPUT_DIR [EMULATOR] PROGRAM
"""

import dataclasses
import gzip
import pathlib
import re
import shlex
import subprocess
import sys

LABEL = re.compile(r"(?P<names>(?:-\w, )?\S+)(?: (?P<value>\S+(?: \S+)?))?")  # such as "-c, --config FILE"


@dataclasses.dataclass
class Entry:
    """An option, a positional argument or a subcommand."""

    names: list
    value: str  # such as FILE; empty for a flag
    choices: list
    repeatable: bool
    required: bool
    description: str


@dataclasses.dataclass
class Command:
    words: list  # such as ["tidemark", "scan"]
    summary: str
    usage: str
    sections: dict  # heading -> entries
    footer: str
    subcommands: list

    @property
    def options(self):
        return [entry for entries in self.sections.values() for entry in entries if entry.names[0].startswith("-")]

    @property
    def positionals(self):
        return self.sections.get("Arguments", [])


def parse_entry(text, usage):
    label, description = re.split(r"\s{2,}", text.strip(), maxsplit=1)
    match = LABEL.fullmatch(label)
    value = label if label.isupper() else match["value"] or ""  # A positional argument is labeled with its value.
    return Entry(
        names=match["names"].split(", "),
        value=value,
        choices=value.split("|") if "|" in value else [],
        repeatable="(repeatable)" in description,
        required=label in usage.split(),
        description=" ".join(description.split()),
    )


def read_command(launcher, words):
    text = subprocess.check_output([*launcher, *words[1:], "--help"], text=True)
    summary, usage, *blocks = re.split(r"\n\n+", text.strip())
    usage = usage.removeprefix(f"Usage: {' '.join(words)} ")
    sections = {}
    while blocks and (match := re.fullmatch(r"(?!Examples|Exit status)([\w ]+):\n(.*)", blocks[0], re.S)):
        sections[match[1]] = [parse_entry(entry, usage) for entry in re.split(r"\n(?=  \S)", match[2])]
        blocks.pop(0)
    if "Options" not in sections:
        sys.exit(
            f"manual.py: cannot parse the help text of {' '.join(words)}. See help_text() in daemon/cli/command_line.cc."
        )
    subcommands = [read_command(launcher, words + entry.names) for entry in sections.get("Commands", [])]
    return Command(words, " ".join(summary.split()), usage, sections, "\n\n".join(blocks), subcommands)


def roff(text):
    escaped = text.replace("\\", r"\e").replace("-", r"\-").replace("`", r"\(ga").replace("'", r"\(aq")
    return re.sub(r"^\.", r"\\&.", escaped, flags=re.M)


def man_page(command, version, related):
    name = "-".join(command.words)
    lines = [
        f'.TH {roff(name.upper())} 1 "" "Tidemark {version}" "Tidemark Manual"',
        ".nh",
        ".ad l",
        ".SH NAME",
        rf"{roff(name)} \- {roff(command.summary)}",
        ".SH SYNOPSIS",
        f".B {roff(' '.join(command.words))}",
        roff(command.usage),
    ]
    for heading, entries in command.sections.items():
        lines.append(f".SH {heading.upper()}")
        for entry in entries:
            names = ", ".join(rf"\fB{roff(name)}\fR" for name in entry.names)
            lines += [
                ".TP",
                names + (rf" \fI{roff(entry.value)}\fR" if entry.value and entry in command.options else ""),
                roff(entry.description),
            ]
    notes = []
    for block in filter(None, command.footer.split("\n\n")):
        if block.startswith("Examples:\n"):
            examples = [line.strip() for line in block.splitlines()[1:]]
            lines += [".SH EXAMPLES", ".nf", *map(roff, examples), ".fi"]
        elif block.startswith("Exit status:\n"):
            lines.append(".SH EXIT STATUS")
            for status, *meaning in map(str.split, re.split(r"\n(?=  \d)", block)[1:]):
                lines += [".TP", status, roff(" ".join(meaning))]
        else:
            notes += [".PP", roff(block)]
    if notes:
        lines += [".SH NOTES", *notes[1:]]
    lines += [".SH SEE ALSO", ", ".join(rf"\fB{roff(other)}\fR(1)" for other in related if other != name)]
    return "\n".join(lines) + "\n"


def bash_values(entry):
    """Returns the arguments of compgen that list the entry's values."""
    if entry.choices:
        return f"-W {shlex.quote(' '.join(entry.choices))}"
    return {"FILE": "-f", "DIR": "-d"}.get(entry.value, "-W ''")


def bash_case(command):
    """Returns the statements that set `candidates` to the arguments of compgen."""
    names = " ".join(name for option in command.options for name in option.names)
    if command.subcommands:
        positional = f"-W '{' '.join(subcommand.words[-1] for subcommand in command.subcommands)}'"
    else:
        positional = bash_values(command.positionals[0]) if command.positionals else "-W ''"
    values = [
        f"        {'|'.join(option.names)}) candidates=({bash_values(option)}) ;;"
        for option in command.options
        if option.value
    ]
    return "\n".join(
        [
            "      case $previous in",
            *values,
            f"        *) if [[ $current == -* ]]; then candidates=(-W '{names}'); else candidates=({positional}); fi ;;",
            "      esac",
        ]
    )


def bash_completion(program):
    name = program.words[0]
    cases = [(subcommand.words[-1], subcommand) for subcommand in program.subcommands] + [("*", program)]
    branches = "\n".join(f"    {pattern})\n{bash_case(command)}\n      ;;" for pattern, command in cases)
    return f"""# bash completion for {name}
_{name.replace("-", "_")}() {{
  local current=${{COMP_WORDS[COMP_CWORD]}} previous=${{COMP_WORDS[COMP_CWORD - 1]}} command='' candidates
  # bash splits --option=value into three words.
  if [[ $current == = ]]; then current=''; elif [[ $previous == = ]]; then previous=${{COMP_WORDS[COMP_CWORD - 2]}}; fi
  if ((COMP_CWORD > 1)); then command=${{COMP_WORDS[1]}}; fi
  case $command in
{branches}
  esac
  if [[ ${{candidates[0]}} != -W ]]; then compopt -o filenames 2>/dev/null; fi
  mapfile -t COMPREPLY < <(compgen "${{candidates[@]}}" -- "$current")
}}
complete -F _{name.replace("-", "_")} {name}
"""


def zsh_escape(text):
    return re.sub(r"([\[\]:\\])", r"\\\1", text)


def zsh_value(entry):
    # For other values zsh shows only their name. _guard hides it while an option is typed, which it would keep from completing.
    actions = {"FILE": "_files", "DIR": "_files -/"}
    action = (
        f"({' '.join(entry.choices)})" if entry.choices else actions.get(entry.value, f'_guard "^-*" "{entry.value}"')
    )
    return f":{zsh_escape(entry.value)}:{action}"


def zsh_arguments(command, *more):
    specs = []
    for option in command.options:
        for name in option.names:
            separator = "=" if option.value and name.startswith("--") else ""
            specs.append(
                f"{'*' * option.repeatable}{name}{separator}[{zsh_escape(option.description)}]{zsh_value(option) if option.value else ''}"
            )
    specs += [("" if entry.required else ":") + zsh_value(entry) for entry in command.positionals]
    return " \\\n      ".join(["_arguments", *map(shlex.quote, [*specs, *more])])


def zsh_completion(program):
    header = f"#compdef {program.words[0]}\n"
    if not program.subcommands:
        return f"{header}{zsh_arguments(program)}\n"
    commands = " ".join(shlex.quote(f"{command.words[-1]}:{command.summary}") for command in program.subcommands)
    branches = "\n".join(
        f"  {command.words[-1]})\n    {zsh_arguments(command)}\n    ;;" for command in program.subcommands
    )
    return f"""{header}local -a commands=({commands})
if ((CURRENT == 2)); then
  {zsh_arguments(program, ":command:{_describe command commands}")}
  return
fi
shift words
((CURRENT--))
case $words[1] in
{branches}
esac
"""


def write(path, data):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(data)


def main(output, launcher):
    name = pathlib.Path(launcher[-1]).name
    version = subprocess.check_output([*launcher, "--version"], text=True).split()[1]
    program = read_command(launcher, [name])
    write(output / "bash" / name, bash_completion(program).encode())
    write(output / "zsh" / f"_{name}", zsh_completion(program).encode())
    for command in [program, *program.subcommands]:
        related = ["tidemark", *("-".join(subcommand.words) for subcommand in command.subcommands), "tidemark-cleanup"]
        page = man_page(command, version, related).encode()
        write(output / "man1" / f"{'-'.join(command.words)}.1.gz", gzip.compress(page, mtime=0))


if __name__ == "__main__":
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    main(pathlib.Path(sys.argv[1]), sys.argv[2:])
