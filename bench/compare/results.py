"""The figures of one boot, their file, and the table of all."""
import itertools
import json
import re
from dataclasses import asdict, dataclass, field
from pathlib import Path
from typing import Iterator, NamedTuple

TITLES = {"nftables": "nftables mode", "sluice": "sluice", "ipvs": "IPVS mode"}
MIB = 1 << 20
CPU_MINUTE = 60e9  # instructions, by the guest's clock
NOISE = 1.03  # closer figures are a tie


class Row(NamedTuple):
    figure: str
    title: str
    unit: float
    by_cpus: bool = False


ROWS = [Row("change", "one endpoint removed, millions", 1e6),
        Row("large", "… from a Service of 5,000 endpoints", 1e6),
        Row("burst", "30 endpoints removed in 3 seconds, millions", 1e6),
        Row("start", "cold start, millions", 1e6),
        Row("idle", "idle machine, % of a CPU", CPU_MINUTE / 100, by_cpus=True),
        Row("memory", "memory of the process, MiB", MIB),
        Row("kernel_memory", "kernel memory, MiB", MIB, by_cpus=True),
        Row("endpoint_memory", "kernel memory for one more endpoint, bytes", 1, by_cpus=True),
        Row("flow_memory", "kernel memory for a flow, bytes", 1, by_cpus=True)]


@dataclass
class Boot:
    proxy: str  # PROXY[:OPTIONS]
    services: int
    cpus: int
    version: str = ""
    checksum: str = ""  # of the program and the kernel's folder: figures of two builds are not mixed
    kernel: str = ""
    unfinished: str = ""  # why figures are missing
    figures: dict[str, int] = field(default_factory=dict)

    def path(self, folder: Path) -> Path:
        return folder / (re.sub(r"[^\w.=]+", "-", f"{self.proxy}-{self.services}-{self.cpus}") + ".json")

    def save(self, folder: Path) -> None:
        new = self.path(folder).with_suffix(".new")
        new.write_text(json.dumps(asdict(self), indent=1) + "\n")
        new.replace(self.path(folder))

    def title(self) -> str:
        name, _, options = self.proxy.partition(":")
        return TITLES[name] + (f" `{options}`" if options else "")

    def name(self) -> str:
        return f"{self.title()}, {self.services:,} Services" + (f", {self.cpus} CPUs" if self.cpus > 1 else "")


def load(path: Path) -> Boot:
    try:
        return Boot(**json.loads(path.read_text()))
    except (ValueError, TypeError) as e:
        raise SystemExit(f"proxies: {path} is not a file of results ({e}): remove it") from e


def number(value: float) -> str:
    """Three digits, which is more than a repeat confirms."""
    rounded = float(f"{value:.3g}")
    return f"{rounded:,.{0 if abs(rounded) >= 100 or not rounded else 1 if abs(rounded) >= 10 else 2}f}"


def line(title: str, values: dict[str, float | None]) -> str:
    """The best figure is bold, and the title says if it is not sluice's."""
    known = {proxy: value for proxy, value in values.items() if value is not None}
    least = min(known.values())
    best = [proxy for proxy, value in known.items() if value <= max(least, least * NOISE)] if len(known) > 1 else []
    ours = [proxy for proxy in known if proxy.startswith("sluice")]
    if best and ours and not set(best) & set(ours):
        title += " (**sluice loses**)"
    cells = ["not measured" if value is None else f"**{number(value)}**" if proxy in best else number(value)
             for proxy, value in values.items()]
    return f"| {title} | {' | '.join(cells)} |"


def table(boots: list[Boot]) -> Iterator[str]:
    """For one number of Services."""
    boots = sorted(boots, key=lambda boot: (list(TITLES).index(boot.proxy.partition(":")[0]), boot.proxy, boot.cpus))
    columns = {boot.proxy: boot.title() for boot in boots}
    figures = {(boot.proxy, boot.cpus): boot.figures for boot in boots}
    all_cpus = sorted({boot.cpus for boot in boots})
    yield f"| {boots[0].services:,} Services | {' | '.join(columns.values())} |"
    yield "|" + " --- |" * (len(columns) + 1)
    for row in ROWS:
        title = row.title
        for cpus in all_cpus if row.by_cpus else [1]:
            found = {proxy: figures.get((proxy, cpus), {}).get(row.figure) for proxy in columns}
            if any(value is not None for value in found.values()):
                yield line(f"{title}{'' if title == '…' else ','} with {cpus} possible CPUs" if cpus > 1 else title,
                           {proxy: None if value is None else value / row.unit for proxy, value in found.items()})
                title = "…"
    yield ""
    for proxy, cpus in itertools.product(columns, all_cpus):
        if (proxy, cpus) not in figures:
            yield f"- {Boot(proxy, boots[0].services, cpus).name()}: has not been run."
    for boot in boots:
        if boot.unfinished:
            yield f"- {boot.name()}: {boot.unfinished}."
        if boot.figures.get("restless"):
            yield f"- {boot.name()}: it was never idle, so its figures include syncs that no change needed."


def report(folder: Path) -> str:
    boots = [load(path) for path in sorted(folder.glob("*.json"))]
    versions = {boot.version for boot in boots} | {"Linux " + boot.kernel for boot in boots if boot.kernel}
    lines = ["Instructions, unless a row names another unit; 1 ms is a million of them. Each Service has 10 endpoints.",
             "; ".join(sorted(versions)) + "."]
    for services in sorted({boot.services for boot in boots}):
        lines += ["", *table([boot for boot in boots if boot.services == services])]
    return re.sub(r"\n{3,}", "\n\n", "\n".join(lines)).rstrip()
