package io.ibid.web.js;

import java.util.Objects;
import org.teavm.interop.Address;
import org.teavm.interop.Import;
import org.teavm.jso.JSObject;
import org.teavm.jso.typedarrays.Uint8Array;
import org.teavm.runtime.heap.Heap;

/**
 * Copies bytes between Java and JavaScript. Neither can see the other's arrays, so they pass through a buffer in the
 * linear memory.
 */
public final class JsBytes {
    private static final int BUFFER_BYTES = 64 << 10;
    private static final Address BUFFER = Heap.alloc(BUFFER_BYTES);

    private JsBytes() {}

    /** Copies bytes to JavaScript. The result owns its whole buffer, which may be transferred. */
    public static Uint8Array toJs(byte[] bytes) {
        return toJs(bytes, 0, bytes.length);
    }

    public static Uint8Array toJs(byte[] bytes, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        Uint8Array copy = new Uint8Array(length);
        Address buffer = BUFFER;
        for (int done = 0; done < length; done += BUFFER_BYTES) {
            int count = Math.min(BUFFER_BYTES, length - done);
            for (int i = 0; i < count; i++) {
                buffer.add(i).putByte(bytes[offset + done + i]);
            }
            copyOut(buffer.toInt(), copy, done, count);
        }
        return copy;
    }

    public static byte[] toJava(Uint8Array bytes) {
        byte[] copy = new byte[bytes.getLength()];
        toJava(bytes, copy, 0, copy.length);
        return copy;
    }

    /** Copies the first {@code length} bytes, which the source must have. */
    public static void toJava(Uint8Array bytes, byte[] into, int offset, int length) {
        Address buffer = BUFFER;
        for (int done = 0; done < length; done += BUFFER_BYTES) {
            int count = Math.min(BUFFER_BYTES, length - done);
            copyIn(buffer.toInt(), bytes, done, count);
            for (int i = 0; i < count; i++) {
                into[offset + done + i] = buffer.add(i).getByte();
            }
        }
    }

    @Import(module = "bytes", name = "copyOut")
    private static native void copyOut(int address, JSObject target, int offset, int count);

    @Import(module = "bytes", name = "copyIn")
    private static native void copyIn(int address, JSObject source, int offset, int count);
}
