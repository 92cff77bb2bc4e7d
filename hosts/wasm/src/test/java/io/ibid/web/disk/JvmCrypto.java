package io.ibid.web.disk;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.FileCipher;
import io.ibid.peer.encryption.JcaProvider;
import io.ibid.peer.transport.tls.P256Signatures;
import io.ibid.peer.transport.tls.PublicPoint;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPairGenerator;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.util.Arrays;

/** The host's cryptography, from the JDK. */
public final class JvmCrypto implements HostCrypto {
    private static final ECPublicKey CURVE = unchecked(() -> {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return (ECPublicKey) generator.generateKeyPair().getPublic();
    });

    private interface Operation<T> {
        T run() throws GeneralSecurityException;
    }

    private static <T> T unchecked(Operation<T> operation) {
        try {
            return operation.run();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static ECPrivateKey key(byte[] number) throws GeneralSecurityException {
        return (ECPrivateKey) KeyFactory.getInstance("EC")
                .generatePrivate(new ECPrivateKeySpec(new BigInteger(1, number), CURVE.getParams()));
    }

    @Override
    public byte[] randomBytes(int count) {
        return JcaProvider.INSTANCE.randomBytes(count);
    }

    @Override
    public byte[] hmac(byte[] key, byte[] message) {
        return JcaProvider.INSTANCE.hmac(key, message);
    }

    @Override
    public FileCipher forBlocks(byte[] key) {
        return JcaProvider.INSTANCE.forMessage(key);
    }

    @Override
    public byte[] newPrivateKey() {
        byte[] number = randomBytes(32);
        number[0] &= 0x7f;
        return number;
    }

    @Override
    public byte[] publicPoint(byte[] privateKey) {
        byte[] info = unchecked(() -> PublicPoint.key(key(privateKey)).getEncoded());
        return Arrays.copyOfRange(info, info.length - 65, info.length);
    }

    @Override
    public byte[] sign(byte[] privateKey, byte[] message, boolean isDer) {
        return unchecked(() -> isDer
                ? P256Signatures.signInDer(key(privateKey), message)
                : P256Signatures.sign(key(privateKey), message));
    }

    @Override
    public boolean verify(byte[] compressedPoint, byte[] message, byte[] signature) {
        try {
            return P256Signatures.verify(PublicPoint.key(compressedPoint, CURVE), message, signature);
        } catch (GeneralSecurityException | IbidException malformed) {
            return false;
        }
    }
}
