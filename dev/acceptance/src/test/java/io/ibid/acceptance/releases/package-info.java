/** Tests that this version opens the data that a release has stored. */
@NullMarked
package io.ibid.acceptance.releases;

import org.jspecify.annotations.NullMarked;
