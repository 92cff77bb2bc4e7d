/** The system collections that describe a device and its process. */
@NullMarked
package io.ibid.runtime.device;

import org.jspecify.annotations.NullMarked;
