package io.ibid.peer.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.runtime.login.CertificateFields;
import io.ibid.runtime.login.Der;
import io.ibid.testkit.FuzzTarget;
import java.nio.ByteBuffer;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.List;

/** The signed part of a remote peer's certificate. */
class DerJazzerTest implements FuzzTarget {
    private static final String OID = "2.25.123456789012345678901234567890";

    @Override
    public List<byte[]> seeds() throws Exception {
        return List.of(certificate(3), certificate(300));
    }

    private static byte[] certificate(int valueBytes) throws Exception {
        KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();
        byte[] name = CertificateBuilder.name("till");
        return new CertificateBuilder(name, name, keys.getPublic(), Instant.EPOCH, Instant.EPOCH)
                .asAuthority()
                .extension(OID, Der.element(Der.OCTET_STRING, new byte[valueBytes]))
                .sign(keys.getPrivate())
                .getTBSCertificate();
    }

    @Override
    public boolean accepts(byte[] input) {
        assertThat(Der.readContent(ByteBuffer.wrap(Der.sequence(input)))).isEqualTo(input);
        byte[] value = CertificateFields.findExtension(input, OID);
        if (value != null && value.length > 0) {
            assertThat(input).containsSequence(value);
        }
        return value != null;
    }
}
