/**
 * What a peer may do: {@link io.ibid.core.auth.Permissions} over document ids, the {@link io.ibid.core.auth.Grant} that
 * a verified credential carries, and the {@link io.ibid.core.auth.Revocation}s that void grants. Transports verify
 * credentials; sync and the side channels enforce grants.
 */
@NullMarked
package io.ibid.core.auth;

import org.jspecify.annotations.NullMarked;
