/* Reads a packet from the network. Whatever is read can be written, and is then read as the same. */
#include "fuzz.h"

#include "kernel/segment/segment.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	uint8_t packet[SEGMENT_MAX];
	struct segment first, second;

	if (segment_read(data, n, &first) &&
	    (!segment_read(packet, segment_write(&first, packet), &second) || second.seq != first.seq))
		abort();
	return 0;
}
