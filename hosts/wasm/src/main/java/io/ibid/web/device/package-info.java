/** Attachments, presence and the log, and what a server's operator can ask of this device. Loop only. */
@NullMarked
package io.ibid.web.device;

import org.jspecify.annotations.NullMarked;
