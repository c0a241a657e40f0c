/* Reads a file that changes twice: its first half, all of it, its first half again. */
#include "fuzz.h"

#include "source/files/parse.h"

#include <assert.h>
#include <string.h>

static void on_report(void *ctx, enum log_level level, const char *line)
{
	assert(strncmp(line, "m/x.yaml", 8) == 0);
}

static void load(struct model *model, struct manifest_file *file, const uint8_t *data, size_t n)
{
	struct source_sink sink = { .model = model, .report = on_report };
	size_t before = file->list.n;

	manifest_text_load(file, "m/x.yaml", (const char *)data, n, false, &sink);
	if (file->text == TEXT_UNUSABLE)
		assert(file->list.n == before);
	(void)model_update(model, NULL, NULL);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	struct manifest_file *file = manifest_file_new("x.yaml");
	struct model *model = model_new();

	load(model, file, data, n / 2);
	load(model, file, data, n);
	load(model, file, data, n / 2);
	manifest_file_free(file);
	model_free(model);
	return 0;
}
