/** Tests that this version opens what a release has stored. */
@NullMarked
package io.ibid.acceptance.releases;

import org.jspecify.annotations.NullMarked;
