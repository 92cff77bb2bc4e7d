/** Makes each document equal to its row, with the unconfirmed writes replayed on top. Only the pull advances the checkpoint. */
@NullMarked
package io.ibid.postgres.pull;

import org.jspecify.annotations.NullMarked;
