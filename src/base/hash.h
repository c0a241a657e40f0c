/* A stable hash of bytes (FNV-1a, 64 bit). */
#pragma once
#include <stddef.h>
#include <stdint.h>

#define HASH_START 14695981039346656037u
static inline uint64_t hash_bytes(uint64_t hash, const void *p, size_t n)
{
	for (const unsigned char *b = p; n; n--, b++)
		/* NOLINTNEXTLINE(clang-analyzer-core.UndefinedBinaryOperatorResult): it cannot see the bytes of wider numbers */
		hash = (hash ^ *b) * 1099511628211u;
	return hash;
}
