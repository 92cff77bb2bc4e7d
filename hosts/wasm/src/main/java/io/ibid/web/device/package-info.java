/** The log, the machine and the sync state of a worker. Loop only. */
@NullMarked
package io.ibid.web.device;

import org.jspecify.annotations.NullMarked;
