/** The terminal: the three streams, the progress bar, the width of text and the full screen; also the command lines of this process and its children. */
@NullMarked
package io.ibid.cli.terminal;

import org.jspecify.annotations.NullMarked;
