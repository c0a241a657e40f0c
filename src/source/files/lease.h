/* Whether another process has a file open for writing. */
#pragma once
#include <stdbool.h>

bool lease_shows_writer(int fd);         /* fd: open for reading. Also false if the kernel does not tell */
bool lease_is_blind(const char *folder); /* its file system is NFS or SMB, where the above is always false */
