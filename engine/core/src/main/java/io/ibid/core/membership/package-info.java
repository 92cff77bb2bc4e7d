/**
 * Permissions by membership, which only a server evaluates. A {@link io.ibid.core.membership.PermissionsTemplate} names
 * sets, a {@link io.ibid.core.membership.Membership} fills them in for one login on any snapshot, and the
 * {@link io.ibid.core.membership.SetWatcher} finds the logins that a commit concerns. See docs/internals/sets.md.
 */
@NullMarked
package io.ibid.core.membership;

import org.jspecify.annotations.NullMarked;
