/** Finds the dates of an imported file, and converts them to ISO 8601. */
@NullMarked
package io.ibid.transfer.date;

import org.jspecify.annotations.NullMarked;
