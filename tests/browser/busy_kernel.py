"""Check that this Python's kernel keeps reading if messages of widgets arrive while cells end.

ipykernel 7.0 to 7.3 can miss a message that arrives while they send a reply, and then read nothing more. Labs cause
this now and then during "Run All". This script sends messages far more densely, so those versions usually stop within
100 cells. It needs only ipykernel, so that any environment can run it: `python tests/browser/busy_kernel.py`.
"""

import queue
import random
import time

from jupyter_client import BlockingKernelClient, KernelManager
from jupyter_client.kernelspec import KernelSpecManager

CELLS = 300
MESSAGES_PER_CELL = 8
PATIENCE_S = 60  # for slow machines; a frozen kernel never answers
ALL_ANSWERED = f"The kernel answered all {CELLS} cells."


def answers_a_cell_among_messages(client: BlockingKernelClient, chance: random.Random) -> bool:
    """Run a cell, send messages around the time when it ends, and return whether the kernel handled them all."""
    waiting = {client.execute("pass", store_history=False)}
    for _ in range(MESSAGES_PER_CELL):
        time.sleep(chance.random() / 1000)
        message = client.session.msg("comm_close", {"comm_id": "a lab", "data": {}})
        client.shell_channel.send(message)
        waiting.add(message["header"]["msg_id"])
    while waiting:
        try:
            heard = client.get_iopub_msg(timeout=PATIENCE_S)
        except queue.Empty:
            return False
        if heard["content"].get("execution_state") == "idle":
            waiting.discard(heard["parent_header"].get("msg_id"))
    return True


def verdict() -> str:
    """Start a kernel, keep it busy, and say how far it got."""
    manager = KernelManager(kernel_spec_manager=KernelSpecManager(kernel_dirs=[]))  # none but this Python's own kernel
    manager.start_kernel()
    client = manager.client()
    try:
        client.start_channels()
        client.wait_for_ready(timeout=PATIENCE_S)
        chance = random.Random(0)
        for number in range(CELLS):
            if not answers_a_cell_among_messages(client, chance):
                return f"The kernel froze after {number} cells."
        return ALL_ANSWERED
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)


if __name__ == "__main__":
    print(verdict())
