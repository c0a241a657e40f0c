/* A Service or a slice as text. It does not use decode/object/encode.h, whose mistakes could hide those of the reader. */
#pragma once
#include "base/text.h"
#include "core/model/change.h"

/* Adds a line with its name, and an indented one for each member that is set. */
void object_describe(const struct change *object, bool used, struct text *to);
