/** What the commands write to stderr as their log: its level, and its lines as text or as JSON. */
@NullMarked
package io.ibid.cli.logging;

import org.jspecify.annotations.NullMarked;
