/** The terminal: the three streams, the progress bar, the width of text and the full screen. */
@NullMarked
package io.ibid.cli.terminal;

import org.jspecify.annotations.NullMarked;
