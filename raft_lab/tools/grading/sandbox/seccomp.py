"""Let the kernel refuse the system calls in `system_calls.toml`; see seccomp(2).

A filter is a small program in BPF, which the kernel runs before each system call. It has one register. It can load a
part of the call into it, compare it with a constant, skip some instructions, and return a decision.
The constants have the kernel's names.
"""

import ctypes
import errno
import functools
import os
import struct
import sys
import tomllib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from raft_lab.tools.grading.sandbox.linux import LIBC

assert sys.platform != "win32"  # tells mypy that `os.uname` exists

PR_SET_SECCOMP = 22
SECCOMP_MODE_FILTER = 2
SECCOMP_RET_ERRNO = 0x0005_0000
SECCOMP_RET_ALLOW = 0x7FFF_0000
AUDIT_ARCH = {"x86_64": 0xC000_003E, "aarch64": 0xC000_00B7}  # the machines for which we know the calls' numbers

BPF_LD_W_ABS = 0x20
BPF_ALU_AND = 0x54
BPF_JMP_JEQ = 0x15
BPF_JMP_JGE = 0x35
BPF_RET = 0x06

SYS_IO_URING_SETUP = 425  # the first of the calls that are too new for `system_calls.toml`
SYS_CLOSE_RANGE = 436

# Where the parts of a call are in `struct seccomp_data`, in bytes
_NUMBER_OFFSET = 0
_ARCHITECTURE_OFFSET = 4
_ARGUMENTS_OFFSET = 16
_ARGUMENT_SIZE = 8

_ALL_BITS = 0xFFFF_FFFF
_ALWAYS = (0, "&", 0)  # a condition that is true for every call
_INSTRUCTION = struct.Struct("=HBBI")  # struct sock_filter
_RULES = tomllib.loads(Path(__file__).with_name("system_calls.toml").read_text(encoding="utf-8"))


@functools.cache
def system_call_filter(for_program: bool) -> bytes:
    """Return the filter for an answer or for a student's program. It is empty if we do not know this machine."""
    machine = os.uname().machine
    is_64_bit_python = sys.maxsize >= 2**32
    if machine not in AUDIT_ARCH or not is_64_bit_python:
        return b""
    rules = _RULES["answers_and_programs"]
    if not for_program:
        rules = rules + _RULES["only_answers"]
    instructions = [*_refuse_other_architectures(machine), *_refuse_new_calls()]
    for rule in rules:
        if machine in rule:
            instructions += _refuse_by_rule(rule, call_number=rule[machine])
    instructions.append(_instruction(BPF_RET, SECCOMP_RET_ALLOW))
    return b"".join(instructions)


def install(call_filter: bytes) -> bool:
    """Apply a filter to this process and to the programs that it starts. Return whether that worked."""
    buffer = ctypes.create_string_buffer(call_filter, len(call_filter))
    program = struct.pack("@HP", len(call_filter) // _INSTRUCTION.size, ctypes.addressof(buffer))  # struct sock_fprog
    return int(LIBC.prctl(PR_SET_SECCOMP, SECCOMP_MODE_FILTER, ctypes.c_char_p(program), 0, 0)) == 0


def _refuse_other_architectures(machine: str) -> list[bytes]:
    """Refuse calls in the convention of another processor, in which the same numbers mean other calls."""
    return [
        _instruction(BPF_LD_W_ABS, _ARCHITECTURE_OFFSET),
        _instruction(BPF_JMP_JEQ, AUDIT_ARCH[machine], skip_if_true=1),
        _fail_with(errno.ENOSYS),
    ]


def _refuse_new_calls() -> list[bytes]:
    """Pretend that newer calls do not exist, so that libraries use older ones in place of clone3 or io_uring.

    This also covers the calls of the x32 ABI, which have high numbers.
    """
    return [
        _instruction(BPF_LD_W_ABS, _NUMBER_OFFSET),
        _instruction(BPF_JMP_JEQ, SYS_CLOSE_RANGE, skip_if_true=2),  # glibc's closefrom aborts without it
        _instruction(BPF_JMP_JGE, SYS_IO_URING_SETUP, skip_if_false=1),
        _fail_with(errno.ENOSYS),
    ]


def _refuse_by_rule(rule: Mapping[str, Any], call_number: int) -> list[bytes]:
    """Translate one line of `system_calls.toml`."""
    if "unless" in rule:
        argument, operator, value = rule["unless"]
        comparison = _instruction(BPF_JMP_JEQ, value, skip_if_true=1)  # a call that matches skips the refusal
    else:
        argument, operator, value = rule.get("when", _ALWAYS)
        comparison = _instruction(BPF_JMP_JEQ, value, skip_if_false=1)  # only a call that matches reaches the refusal
    for_this_call = [
        _instruction(BPF_LD_W_ABS, _ARGUMENTS_OFFSET + _ARGUMENT_SIZE * argument),
        _instruction(BPF_ALU_AND, value if operator == "&" else _ALL_BITS),
        comparison,
        _fail_with(rule.get("error", errno.EPERM)),
    ]
    return [
        _instruction(BPF_LD_W_ABS, _NUMBER_OFFSET),
        _instruction(BPF_JMP_JEQ, call_number, skip_if_false=len(for_this_call)),
        *for_this_call,
    ]


def _fail_with(error_number: int) -> bytes:
    return _instruction(BPF_RET, SECCOMP_RET_ERRNO | error_number)


def _instruction(operation: int, constant: int, *, skip_if_true: int = 0, skip_if_false: int = 0) -> bytes:
    return _INSTRUCTION.pack(operation, skip_if_true, skip_if_false, constant)
