package io.ibid.peer.runtime.sync;

import io.ibid.core.env.PeerKey;
import io.ibid.peer.discovery.Discovery;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.encryption.DataCipher;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The facts about one database on this device that discovery needs.
 *
 * @param neighbourFile the file that remembers the neighbours
 */
public record LanSetup(
        PeerKey self,
        String databaseId,
        @Nullable SharedKey sharedKey,
        Path neighbourFile,
        DataCipher cipher,
        Discovery.Platform platform) {}
