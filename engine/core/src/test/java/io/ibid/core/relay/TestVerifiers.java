package io.ibid.core.relay;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Signatures;

/** Verifiers for tests in which nothing is signed. */
public final class TestVerifiers {
    private TestVerifiers() {}

    public static VersionVerifier unused() {
        Signatures none = new Signatures() {
            @Override
            public byte[] sign(byte[] message) {
                throw new AssertionError("the test signs nothing");
            }

            @Override
            public boolean isSigned(PeerKey signer, byte[] message, byte[] signature) {
                throw new AssertionError("the test verifies nothing");
            }
        };
        return new VersionVerifier("test", none, new KnownPermits(PeerKey.of(new byte[PeerKey.LENGTH]), () -> 0));
    }
}
