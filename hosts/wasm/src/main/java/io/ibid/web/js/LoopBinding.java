package io.ibid.web.js;

import io.ibid.web.engine.Loop;
import org.teavm.jso.JSObject;
import org.teavm.jso.typedarrays.Uint8Array;

/** Binds the loop to {@code worker/loop.ts}. */
public final class LoopBinding implements Loop.Host {
    /** Random bytes are fetched in blocks, because every generated id needs a few. */
    private static final int RANDOM_BLOCK_BYTES = 1024;

    /** The part {@code loop} of the host. */
    public interface JsLoop extends JSObject {
        double wallMs();

        double monotonicMs();

        Uint8Array random(int length);

        void onWake(Task turn);

        void wakeAfter(double delayMs);
    }

    private final JsLoop host;
    private byte[] random = new byte[0];
    private int randomUsed;

    private LoopBinding(JsLoop host) {
        this.host = host;
    }

    static Loop start(JsLoop host) {
        Loop loop = new Loop(new LoopBinding(host));
        host.onWake(loop::turn);
        return loop;
    }

    @Override
    public long wallMs() {
        return (long) host.wallMs();
    }

    @Override
    public long nanoTime() {
        return (long) (host.monotonicMs() * 1e6);
    }

    @Override
    public void fill(byte[] bytes) {
        for (int i = 0; i < bytes.length; i++) {
            if (randomUsed == random.length) {
                random = JsBytes.toJava(host.random(RANDOM_BLOCK_BYTES));
                randomUsed = 0;
            }
            bytes[i] = random[randomUsed++];
        }
    }

    @Override
    public void wakeAfter(long delayMs) {
        host.wakeAfter((double) delayMs);
    }
}
