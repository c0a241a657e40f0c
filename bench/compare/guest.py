"""guest.py JOB: the measurements, in the virtual machine. JOB is JSON, from main.py.

Each line of output is JSON for main.py: the step that begins, progress, figures, or an order to change the cluster."""
import itertools
import json
import os
import sys
import time
from typing import Any, Callable

import layout
import node
import proxy

REPEATS, ENOUGH = 5, 2_000_000_000  # a measurement is repeated, unless it has cost this much
IDLE_MINUTES = 2  # Go collects garbage once in that time
BURST, BURST_PAUSE = 30, 0.1
FLOWS = 10_000
SAMPLE = 10  # Services that have to answer after the start


def tell(**message: Any) -> None:
    print(json.dumps(message), flush=True)


def median_of(measure: Callable[[int], int], repeats: int = REPEATS) -> int:
    """Of two, the lower one."""
    results: list[int] = []
    while len(results) < repeats and sum(results) < ENOUGH:
        results.append(measure(len(results)))
    tell(progress="each: " + ", ".join(f"{result / 1e6:,.2f}" for result in results) + " million")
    return sorted(results)[(len(results) - 1) // 2]


class Steps:
    def __init__(self, job: dict[str, Any]) -> None:
        self.job = job
        self.node = node.Node()
        self.proxy = proxy.named(job["proxy"], job["program"])
        self.proxy.preload()
        self.plain = itertools.cycle(range(layout.FIRST_PLAIN, job["services"]))
        self.step_began = 0
        self.has_large = False

    def run(self, step: str) -> None:
        tell(step=step)
        self.step_began = self.proxy.instructions()
        getattr(self, step)()

    def settle(self) -> int:
        used = self.proxy.settle(lambda: tell(spent=self.proxy.instructions() - self.step_began))
        if self.proxy.restless:
            tell(figures={"restless": 1})
        return used

    def order(self, order: str, number: int = 0, changes: int = 1) -> None:
        """Returns when the first event is here."""
        self.proxy.changes += changes
        self.tap.forget()
        tell(order=order, number=number)
        self.tap.await_event()

    def cost(self, order: str, number: int) -> int:
        before = self.proxy.instructions()
        self.order(order, number)
        return self.settle() - before

    def await_services(self, addresses: list[str]) -> None:
        for _ in range(100):
            self.settle()
            if all(self.node.reached(address) for address in addresses):
                return
        raise self.proxy.failure("the proxy does nothing, and Services do not answer")

    def start(self) -> None:
        last = self.job["services"] - 1
        sample = [layout.service_address(i) for i in range(last, layout.FIRST_PLAIN, -(last // SAMPLE))]
        modules, self.memory_before, before = node.modules(), node.kernel_memory(), node.instructions()
        self.proxy.changes = self.job["services"]
        self.proxy.start(self.job["kubeconfig"], self.job["options"])
        self.await_services(sample)
        tell(figures={"start": node.instructions() - before, "start_own": self.proxy.instructions()})
        if late := node.modules() - modules:
            tell(progress="these figures include modules that proxy.py should load before: " + " ".join(sorted(late)))
        self.tap = node.Tap(self.job["api_port"])

    def idle(self) -> None:
        machine, own = node.instructions(), self.proxy.instructions()
        time.sleep(60 * IDLE_MINUTES)
        tell(figures={"idle": (node.instructions() - machine) // IDLE_MINUTES,
                      "idle_own": (self.proxy.instructions() - own) // IDLE_MINUTES,
                      "memory": self.proxy.memory(), "kernel_memory": node.kernel_memory() - self.memory_before})

    def change(self) -> None:
        tell(figures={"change": median_of(lambda _: self.cost("remove", next(self.plain)))})

    def one_burst(self, _: int) -> int:
        before, began = self.proxy.instructions(), time.monotonic()
        for i in range(BURST):
            time.sleep(max(0, began + i * BURST_PAUSE - time.monotonic()))
            self.order("remove", next(self.plain))
        return self.settle() - before

    def burst(self) -> None:
        tell(figures={"burst": median_of(self.one_burst, 3)})

    def endpoints(self) -> None:
        before = node.kernel_memory()
        self.order("add-large", changes=layout.LARGE_SLICES)
        self.await_services([layout.LARGE_ADDRESS])
        self.has_large = True
        tell(figures={"endpoint_memory": (node.kernel_memory() - before) // (layout.LARGE_SLICES * layout.LARGE_SLICE)})

    def large(self) -> None:
        if not self.has_large:
            self.endpoints()
        tell(figures={"large": median_of(lambda part: self.cost("remove-large", part))})

    def flows(self) -> None:
        """Last, because kube-proxy reads all UDP flows in each sync."""
        memory, flows = node.kernel_memory(), node.tracked_flows()
        self.node.send_flows(layout.service_address(layout.FLOWS), FLOWS)
        memory, flows = node.kernel_memory() - memory, node.tracked_flows() - flows
        tell(progress=f"the kernel tracks {flows:,} more flows")
        if flows < 0.99 * FLOWS:  # some others expire meanwhile
            raise self.proxy.failure(f"the kernel has kept only {flows} of {FLOWS} flows")
        tell(figures={"flow_memory": memory // FLOWS})


def main() -> None:
    job = json.loads(sys.argv[1])
    if node.possible_cpus() != job["cpus"]:
        sys.exit(f"the kernel has {node.possible_cpus()} possible CPUs, not {job['cpus']}")
    tell(kernel=os.uname().release)
    steps = Steps(job)
    # The stopwatch goes first. What it starts has the usual priority.
    os.sched_setscheduler(0, os.SCHED_FIFO | os.SCHED_RESET_ON_FORK, os.sched_param(1))
    for step in job["steps"]:
        steps.run(step)


if __name__ == "__main__":
    main()
