/** The commands that inspect and administer a running server or peer. */
@NullMarked
package io.ibid.cli.admin;

import org.jspecify.annotations.NullMarked;
