"""Runs sluice's commands in its pod on one node. The pod may be replaced at any time."""
from __future__ import annotations

from binding import spec_of
from errand import NotYet, main_container, state_of, wait
from kubectl import Failure, Json, Result
from proxies import Proxies
from terminal import listing


def run_options(spec: Json) -> list[str]:
    container = main_container(spec)
    words: list[str] = container.get("command", [])[1:] + container.get("args", [])
    return words[1:] if words[:1] == ["run"] else words


def some_options(spec: Json, *names: str) -> list[str]:
    """Those of `sluice run` that another command takes too."""
    words = run_options(spec)
    return [word if "=" in word else f"{word}={after}" for word, after in zip(words, words[1:] + [""])
            if word.partition("=")[0] in names]


class SluicePod:
    def __init__(self, proxies: Proxies, node: str, timeout: float) -> None:
        self.proxies, self.node, self.timeout = proxies, node, timeout
        self.spec = spec_of(proxies.sluice)
        self.name = self.address = ""

    def find(self, current: bool = False) -> None:
        """For wait(). current: it has the options that the DaemonSet has now."""
        pod = self.proxies.sluice_pod(self.node)
        name = pod["metadata"]["name"]
        if current and run_options(pod["spec"]) != run_options(self.spec):
            raise NotYet(f"the pod {name} has yet to be replaced by one with the present options")
        try:
            state = state_of(pod)
        except Failure as failure:
            log = self.proxies.kubectl.attempt("logs", name, "--tail=5").out
            raise Failure(listing(str(failure), log.splitlines())) from None
        if state != "Running":
            raise NotYet(f"the pod {name} is {state}")
        self.name, self.address = name, pod["status"].get("hostIP", "")

    def options(self) -> list[str]:
        """With the variables that the chart defines."""
        return [word.replace("$(NODE_NAME)", self.node).replace("$(NODE_IP)", self.address) for word in run_options(self.spec)]

    def try_to_ask(self, *words: str, stdin: str = "") -> Result:
        """For wait(): returns if sluice itself has answered, in JSON or with a message."""
        if not self.name:
            self.find()
        result = self.proxies.kubectl.sluice(self.name, *words, "--output=json", stdin=stdin, timeout=self.timeout)
        if result.json() is None and not result.err.startswith("sluice"):
            self.name = ""
            raise NotYet(result.err or f"`sluice {words[0]}` has no answer (exit code {result.code})")
        return result

    def ask(self, *words: str, stdin: str = "") -> Result:
        return wait(lambda: self.try_to_ask(*words, stdin=stdin), self.timeout)

    def state(self) -> Json:
        """For wait(). See sluice-probe(8)."""
        result = self.try_to_ask("probe", "up", *some_options(self.spec, "--run-dir"))
        if not isinstance(result.json(), dict):
            raise Failure("`sluice probe` failed: " + result.err)
        return result.json()
