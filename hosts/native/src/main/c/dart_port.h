/* What ibid.c needs of the threads that post messages to Dart. */
#ifndef IBID_DART_PORT_H
#define IBID_DART_PORT_H

#include "ibid.h"

/* Waits for a running post, and drops the messages that were taken from the closed queue but are not posted yet. */
void ibid_end_posts(ibid_queue closed);

#endif
