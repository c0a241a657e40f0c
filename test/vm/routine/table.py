#!/usr/bin/python3 -B
"""table.py RECORDS…: adds up these files of routine.py, for docs/performance.md. It also judges them again."""
import collections
import pickle
import sys
from pathlib import Path

import judge
from world import PROGRAMS


def main(paths):
    cases = {path: pickle.loads(Path(path).read_bytes()) for path in paths}
    records = [record for case in cases.values() for record in case]
    theirs, ours = (sum((judge.tally(record, program) for record in records), collections.Counter()) for program in PROGRAMS)
    print(f"| {len(records):,} events, {sum(len(record.flows) for record in records):,} flows | keepalived | sluice |")
    print("| --- | --- | --- |")
    for cause in sorted(theirs | ours):
        print(f"| {cause} | {theirs[cause]:,} | {ours[cause]:,} |")
    wrong = [f"{path}: {complaint}" for path, case in cases.items() for complaint in judge.complaints(case)]
    return "\n".join(wrong) or 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]) if sys.argv[1:] else __doc__)
