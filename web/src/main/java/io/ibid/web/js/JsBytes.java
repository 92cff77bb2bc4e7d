package io.ibid.web.js;

import java.util.Arrays;
import org.teavm.jso.typedarrays.Int8Array;
import org.teavm.jso.typedarrays.Uint8Array;

/** Copies bytes between Java and JavaScript. */
final class JsBytes {
    private JsBytes() {}

    /** The copy has a buffer of its own, which may be transferred. */
    static Uint8Array toJs(byte[] bytes) {
        return new Uint8Array(Int8Array.copyFromJavaArray(bytes).getBuffer());
    }

    static Uint8Array toJs(byte[] bytes, int offset, int length) {
        return toJs(Arrays.copyOfRange(bytes, offset, offset + length));
    }

    static byte[] toJava(Uint8Array bytes) {
        return new Int8Array(bytes.getBuffer(), bytes.getByteOffset(), bytes.getLength()).copyToJavaArray();
    }
}
