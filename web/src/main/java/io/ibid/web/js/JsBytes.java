package io.ibid.web.js;

import java.util.Arrays;
import java.util.Objects;
import org.teavm.jso.typedarrays.Int8Array;
import org.teavm.jso.typedarrays.Uint8Array;

/** Copies bytes between Java and JavaScript, which cannot see each other's arrays. */
public final class JsBytes {
    private JsBytes() {}

    /** The result owns its whole buffer, which may be transferred. */
    public static Uint8Array toJs(byte[] bytes) {
        return new Uint8Array(Int8Array.copyFromJavaArray(bytes).getBuffer());
    }

    public static Uint8Array toJs(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        return toJs(Arrays.copyOfRange(bytes, offset, offset + length));
    }

    public static byte[] toJava(Uint8Array bytes) {
        return new Int8Array(bytes.getBuffer(), bytes.getByteOffset(), bytes.getLength()).copyToJavaArray();
    }
}
