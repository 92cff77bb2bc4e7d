/* The errors that arise outside Java, and the memory of answers. */
#ifndef IBID_ERRORS_H
#define IBID_ERRORS_H

#include <stdbool.h>

#include "ibid.h"

/* The message is UTF-8 without quotes, backslashes or control characters, so that it needs no escapes. */
typedef struct {
    const char *code;
    const char *message;
} ibid_problem;

/* Encodes a problem as an answer, unless `answer` is NULL, and returns IBID_ERROR. It needs no free memory. */
int32_t ibid_fail(ibid_problem problem, bool is_json, ibid_bytes *answer);

/* As ibid_fail, for a failure of malloc. */
int32_t ibid_fail_without_memory(bool is_json, ibid_bytes *answer);

#endif
