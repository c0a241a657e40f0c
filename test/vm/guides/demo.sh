#!/bin/sh
# demo.sh: the demonstration of `make run` as one test. It checks each statement that it prints.
if said=$("$(dirname "$0")/../../../tools/demo" 2>&1); then
	printf 'ok   the-demonstration-holds\n1 passed, 0 failed\n'
else
	printf 'FAIL the-demonstration-holds\n%s\n0 passed, 1 failed\n' "$said"
	exit 1
fi
