"""Start the processes that grade: on a Dask cluster, or on this computer."""

import contextlib
import os
import signal
import tempfile
import threading
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Executor, ProcessPoolExecutor
from multiprocessing import Process, active_children, get_context, parent_process
from pathlib import Path
from typing import NamedTuple

from raft_lab import __version__
from raft_lab.base.errors import RaftLabError
from raft_lab.base.terminal import pip_install
from raft_lab.tools.grading.levels.confined import unprotected_programs
from raft_lab.tools.grading.sandbox.sandbox import unprotected


class Workers(NamedTuple):
    """Where submissions are graded.

    Attributes:
        pool: the processes that grade. None means this process.
        missing_limits: returns the limits that the sandbox cannot enforce there, such as "network".
    """

    pool: Executor | None
    missing_limits: Callable[[], list[str]]


def start_workers(
    count: int | None = None, dask: str | None = None, for_programs: bool = False
) -> contextlib.AbstractContextManager[Workers]:
    """Choose where to grade. Use the result in a `with` statement, which ends the workers.

    Args:
        count: how many processes grade. None means one for each core, and 1 means this process.
        dask: the address of a Dask scheduler, whose workers grade instead.
        for_programs: whether programs are graded. They have another sandbox than notebooks.
    """
    missing_limits = unprotected_programs if for_programs else unprotected
    if dask:
        return _dask_workers(dask, missing_limits)
    count = count or os.process_cpu_count() or 1
    if count == 1:
        return contextlib.nullcontext(Workers(None, missing_limits))
    return _local_workers(count, missing_limits)


@contextlib.contextmanager
def _dask_workers(address: str, missing_limits: Callable[[], list[str]]) -> Iterator[Workers]:
    try:
        from distributed import Client
    except ImportError:
        raise RaftLabError(f"--dask needs Dask: {pip_install('raft_lab[cluster]')}") from None

    def version_of_worker() -> str:  # Dask sends a local function's code, so this also runs in earlier versions
        import raft_lab

        return raft_lab.__version__

    with Client(address) as client, client.get_executor() as pool:  # type: ignore[no-untyped-call]
        _refuse_other_versions(client.run(version_of_worker).values())

        def missing_on_any_worker() -> list[str]:
            by_worker = client.run(missing_limits)
            return sorted({limit for limits in by_worker.values() for limit in limits})

        yield Workers(pool, missing_on_any_worker)


def _refuse_other_versions(versions_of_workers: Iterable[str]) -> None:
    """Check that the workers have our version, which the results will name."""
    if others := sorted(set(versions_of_workers) - {__version__}):
        raise RaftLabError(
            f"this computer has raft_lab {__version__}, but the cluster's workers have {' and '.join(others)}. "
            "Install the same version on all of them"
        )


@contextlib.contextmanager
def _local_workers(count: int, missing_limits: Callable[[], list[str]]) -> Iterator[Workers]:
    other_children = set(active_children())
    with (
        # A worker that is ended cannot delete its temporary files. So they all go into one folder, which we delete.
        tempfile.TemporaryDirectory(prefix="raft-lab-workers-", ignore_cleanup_errors=True) as folder,
        ProcessPoolExecutor(count, get_context("spawn"), initializer=_prepare_worker, initargs=(folder,)) as pool,
    ):
        Path(folder).chmod(0o711)  # programs may run as another user
        try:
            yield Workers(pool, missing_limits)
        except BaseException:
            # The pool would wait for the submissions that are being graded, which may take minutes.
            pool.shutdown(wait=False, cancel_futures=True)
            for worker in set(active_children()) - other_children:
                worker.terminate()
                worker.join()
            raise


def _prepare_worker(temporary_folder: str) -> None:
    """Leave Ctrl-C and the deleting of temporary files to the parent process, and end when the parent ends."""
    tempfile.tempdir = temporary_folder
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    threading.Thread(target=_exit_after, args=[parent_process()], daemon=True).start()


def _exit_after(parent: Process) -> None:
    parent.join()
    os._exit(1)
