/** The log that the commands write to stderr: its level, and its lines as text or as JSON. */
@NullMarked
package io.ibid.cli.logging;

import org.jspecify.annotations.NullMarked;
