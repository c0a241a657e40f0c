/* Recognises an option of the daemon where a file or an annotation has it in place of a setting. */
#pragma once

/* "is an option of the daemon …"; NULL: word is none. owned: free() */
char *daemon_option_complaint(const char *word);
