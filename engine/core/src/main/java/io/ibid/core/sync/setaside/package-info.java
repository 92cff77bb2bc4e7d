/**
 * The documents that do not sync with a remote peer, because one side has refused them or they are too large to send.
 */
@NullMarked
package io.ibid.core.sync.setaside;

import org.jspecify.annotations.NullMarked;
