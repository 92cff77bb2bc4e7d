/** The options that several commands share, such as the choice of a server or a folder. */
@NullMarked
package io.ibid.cli.options;

import org.jspecify.annotations.NullMarked;
