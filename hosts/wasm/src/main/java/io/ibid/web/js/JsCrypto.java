package io.ibid.web.js;

import static io.ibid.web.js.JsBytes.toJava;
import static io.ibid.web.js.JsBytes.toJs;

import io.ibid.core.storage.file.FileCipher;
import io.ibid.web.disk.HostCrypto;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSObject;
import org.teavm.jso.typedarrays.Uint8Array;

/** Binds {@code host.crypto}, which {@code worker/crypto.ts} defines. */
public final class JsCrypto implements HostCrypto {
    /** See {@link HostCrypto}. */
    public interface Host extends JSObject {
        Uint8Array randomBytes(int count);

        Uint8Array hmac(Uint8Array key, Uint8Array message);

        Uint8Array seal(Uint8Array key, double position, Uint8Array plain);

        @Nullable
        Uint8Array open(Uint8Array key, double position, Uint8Array sealed);

        Uint8Array newPrivateKey();

        Uint8Array publicPoint(Uint8Array privateKey);

        Uint8Array sign(Uint8Array privateKey, Uint8Array message, boolean isDer);

        boolean verify(Uint8Array point, Uint8Array message, Uint8Array signature);
    }

    private final Host host;

    public JsCrypto(Host host) {
        this.host = host;
    }

    @Override
    public byte[] randomBytes(int count) {
        return toJava(host.randomBytes(count));
    }

    @Override
    public byte[] hmac(byte[] key, byte[] message) {
        return toJava(host.hmac(toJs(key), toJs(message)));
    }

    @Override
    public FileCipher forBlocks(byte[] key) {
        return new AesGcm(toJs(key));
    }

    @Override
    public byte[] newPrivateKey() {
        return toJava(host.newPrivateKey());
    }

    @Override
    public byte[] publicPoint(byte[] privateKey) {
        return toJava(host.publicPoint(toJs(privateKey)));
    }

    @Override
    public byte[] sign(byte[] privateKey, byte[] message, boolean isDer) {
        return toJava(host.sign(toJs(privateKey), toJs(message), isDer));
    }

    @Override
    public boolean verify(byte[] compressedPoint, byte[] message, byte[] signature) {
        return host.verify(toJs(compressedPoint), toJs(message), toJs(signature));
    }

    private final class AesGcm implements FileCipher {
        private final Uint8Array key;

        AesGcm(Uint8Array key) {
            this.key = key;
        }

        @Override
        public int tagBytes() {
            return TAG_BYTES;
        }

        @Override
        public void seal(long position, byte[] plain, int length, byte[] sealed, int offset) {
            System.arraycopy(
                    toJava(host.seal(key, (double) position, toJs(plain, 0, length))),
                    0,
                    sealed,
                    offset,
                    length + TAG_BYTES);
        }

        @Override
        public boolean open(long position, byte[] sealed, int offset, int length, byte[] plain) {
            Uint8Array opened = host.open(key, (double) position, toJs(sealed, offset, length));
            if (opened == null) {
                return false;
            }
            System.arraycopy(toJava(opened), 0, plain, 0, length - TAG_BYTES);
            return true;
        }
    }
}
