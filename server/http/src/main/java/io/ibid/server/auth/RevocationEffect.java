package io.ibid.server.auth;

import io.ibid.core.auth.Revocation;
import java.util.List;

/**
 * A new revocation, with the warnings for its creator.
 *
 * @param matchedDevices how many known devices, connected or not, its filter selects
 */
public record RevocationEffect(Revocation revocation, int matchedDevices, List<String> warnings) {}
