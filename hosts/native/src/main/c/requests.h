/* What ibid.c decides about a request before Java sees it. A stream needs that before it holds the request. */
#ifndef IBID_REQUESTS_H
#define IBID_REQUESTS_H

#include "errors.h"

extern const ibid_problem IBID_REQUEST_TOO_LONG;

/* Requires a running runtime. */
size_t ibid_request_bytes_max(void);

/* Reads at most the first byte. */
bool ibid_is_json(const void *request, size_t length);

#endif
