/* Finds the Services whose large requests a steered IPv4 address loses. kernel/filter/steering.c has the reason. */
#pragma once
#include "core/problem/problems.h"
#include "core/wanted/wanted.h"

/* Only for a kernel that does not let the filter hide "don't fragment". */
void large_requests_check(const struct problem_check *check, const struct wanted *wanted);
