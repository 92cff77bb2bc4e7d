package io.ibid.runtime.sync;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;

/**
 * A device of the mesh, connected or not.
 *
 * @param login its last verified login or, if none is known since the start, the one that it has reported
 */
public record KnownDevice(PeerKey key, Grant login) {}
