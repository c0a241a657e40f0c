/* A private file that is replaced whole. Its first line has a format number and a checksum. */
#pragma once
#include "base/err.h"
#include "base/text.h"

/* durable: waits until it would survive a power failure. */
MUST_CHECK int state_file_write(const char *path, unsigned format, bool durable, const struct text *body, struct err *err);
/* -ENOENT: there is none. Otherwise err completes a sentence about the file. */
MUST_CHECK int state_file_read(const char *path, unsigned format, struct text *ret_body, struct err *err);
void state_file_remove(const char *path); /* also what a crash during a write has left */
