/**
 * Keeps a removed user from granting himself access again through a neighbour. A server records who has logged in on
 * which device, and undoes the self-grants in each unit. See docs/internals/removals.md.
 */
@NullMarked
package io.ibid.core.removal;

import org.jspecify.annotations.NullMarked;
