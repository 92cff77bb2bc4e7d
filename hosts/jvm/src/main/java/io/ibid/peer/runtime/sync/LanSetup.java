package io.ibid.peer.runtime.sync;

import io.ibid.core.env.PeerKey;
import io.ibid.peer.discovery.Discovery;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.encryption.DataCipher;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * What discovery needs to know about one database on this device.
 *
 * @param neighbourFile where the neighbours are remembered
 */
public record LanSetup(
        PeerKey self,
        String databaseId,
        @Nullable SharedKey sharedKey,
        Path neighbourFile,
        DataCipher cipher,
        Discovery.Platform platform) {}
